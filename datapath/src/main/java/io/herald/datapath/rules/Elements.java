package io.herald.datapath.rules;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Collects changes of set elements, and renders them with one command for each set. */
final class Elements {
  /** An element of a set in the table of one nftables family. */
  record Member(String family, String set, String key) {}

  private final String table;
  private final Map<String, StringJoiner> deleted = new TreeMap<>();
  private final Map<String, StringJoiner> added = new TreeMap<>();

  Elements(String table) {
    this.table = table;
  }

  /** Adds an element to a set, or deletes it, if its presence changes. */
  void member(String family, String set, Object key, boolean before, boolean after) {
    if (before != after) {
      list(after ? added : deleted, family, set).add(key.toString());
    }
  }

  /** Replaces some elements by others. */
  void members(Set<Member> before, Set<Member> after) {
    before.forEach(old -> member(old.family(), old.set(), old.key(), true, after.contains(old)));
    after.forEach(
        next -> member(next.family(), next.set(), next.key(), before.contains(next), true));
  }

  /** Replaces the value of a key in a map, if it changes. */
  void entry(String family, String map, String key, Optional<?> before, Optional<?> after) {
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
