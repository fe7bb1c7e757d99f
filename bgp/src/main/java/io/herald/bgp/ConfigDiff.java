package io.herald.bgp;

import io.herald.bgp.Part.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes the diff from FRR's running configuration to the desired one. */
final class ConfigDiff {

  /** Adds {@code desired}, removes {@code old}, or replaces one with the other. */
  record Change(Optional<Part> old, Optional<Part> desired) {}

  private ConfigDiff() {}

  /**
   * Returns the changes in the order in which to apply them. Additions come before removals, so
   * that a prefix that only moves is never withdrawn.
   */
  static List<Change> between(Collection<Part> present, List<Part> desired) {
    List<Change> changes = new ArrayList<>();
    Map<String, Part> remaining = new HashMap<>();
    present.forEach(part -> remaining.put(part.key(), part));
    Set<String> wantedKeys = desired.stream().map(Part::key).collect(Collectors.toSet());

    // FRR allows one instance per VRF, so the old one is removed first, with all its contents.
    for (Part part : present) {
      if (part.kind() == Kind.INSTANCE && !wantedKeys.contains(part.key())) {
        // The route maps that record extra lines are outside the instance.
        present.stream()
            .filter(other -> other.kind() == Kind.EXTRA && other.isWithin(part))
            .forEach(extra -> changes.add(new Change(Optional.of(extra), Optional.empty())));
        changes.add(new Change(Optional.of(part), Optional.empty()));
        remaining.values().removeIf(other -> other == part || other.isWithin(part));
      }
    }

    Set<Part> recreated = new HashSet<>();
    for (Part part : desired) {
      Part old = remaining.remove(part.key());
      if (old == null
          || !old.identity().equals(part.identity())
          || (part.kind() == Kind.EXTRA
              && recreated.stream().anyMatch(neighbor -> configures(part, neighbor)))) {
        changes.add(new Change(Optional.ofNullable(old), Optional.of(part)));
        if (part.kind() == Kind.NEIGHBOR) {
          recreated.add(part);
        }
      }
    }

    List<Part> removed = new ArrayList<>(remaining.values());
    removed.sort(
        Collections.reverseOrder(Comparator.comparing(Part::kind).thenComparing(Part::key)));
    removed.forEach(part -> changes.add(new Change(Optional.of(part), Optional.empty())));
    return changes;
  }

  /** An extra line on a neighbor is lost when the neighbor is recreated. */
  private static boolean configures(Part extra, Part neighbor) {
    return extra.path().containsAll(neighbor.path())
        && (neighbor.path().get(0) + " " + extra.lines().get(0)).startsWith(neighbor.key() + " ");
  }
}
