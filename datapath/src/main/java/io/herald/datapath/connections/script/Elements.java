package io.herald.datapath.connections.script;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Collects changes to the elements of nftables sets and maps, and renders them as a script with at
 * most one delete command and one add command for each set.
 */
final class Elements {
  /**
   * An element of an nftables set. The {@code family} is that of the set's table, such as "netdev"
   * or "ip".
   */
  record Member(String family, String set, String key) {}

  private final String table;
  private final Map<String, StringJoiner> deleted = new TreeMap<>();
  private final Map<String, StringJoiner> added = new TreeMap<>();

  Elements(String table) {
    this.table = table;
  }

  /**
   * Records that an element must be added to a set or deleted from it. Nothing is recorded if
   * {@code before} and {@code after}, which tell whether the element is present, are equal.
   */
  void changeMember(String family, String set, Object key, boolean before, boolean after) {
    if (before != after) {
      list(after ? added : deleted, family, set).add(key.toString());
    }
  }

  /**
   * Records the deletion of the set elements that are only in {@code before}, and the addition of
   * those that are only in {@code after}.
   */
  void changeMembers(Set<Member> before, Set<Member> after) {
    before.forEach(
        old -> changeMember(old.family(), old.set(), old.key(), true, after.contains(old)));
    after.forEach(
        next -> changeMember(next.family(), next.set(), next.key(), before.contains(next), true));
  }

  /**
   * Records that the value of a key in an nftables map must change, unless both values are equal.
   * An empty value means that the key is absent.
   */
  void changeEntry(String family, String map, String key, Optional<?> before, Optional<?> after) {
    if (!before.equals(after)) {
      before.ifPresent(value -> list(deleted, family, map).add(key));
      after.ifPresent(value -> list(added, family, map).add(key + " : " + value));
    }
  }

  private StringJoiner list(Map<String, StringJoiner> lists, String family, String set) {
    return lists.computeIfAbsent(
        family + " " + table + " " + set, unused -> new StringJoiner(", ", " { ", " }\n"));
  }

  boolean isEmpty() {
    return deleted.isEmpty() && added.isEmpty();
  }

  String script() {
    StringBuilder script = new StringBuilder();
    deleted.forEach((set, keys) -> script.append("delete element ").append(set).append(keys));
    added.forEach((set, keys) -> script.append("add element ").append(set).append(keys));
    return script.toString();
  }
}
