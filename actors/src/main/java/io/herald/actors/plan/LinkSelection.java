package io.herald.actors.plan;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The interfaces of a node on which an address is announced.
 *
 * @param all whether it means every usable interface; then {@code names} is empty
 */
public record LinkSelection(boolean all, SortedSet<String> names) {

  public static final LinkSelection ALL = new LinkSelection(true, new TreeSet<>());

  public LinkSelection {
    names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    if (all && !names.isEmpty()) {
      throw new IllegalArgumentException(
          "a selection of all interfaces must not list names: " + names);
    }
  }

  public static LinkSelection of(Iterable<String> names) {
    TreeSet<String> sorted = new TreeSet<>();
    names.forEach(sorted::add);
    return new LinkSelection(false, sorted);
  }

  public boolean includes(String name) {
    return all || names.contains(name);
  }

  @Override
  public String toString() {
    return all ? "all" : String.join(",", names);
  }
}
