package io.herald.bgp;

import io.herald.bgp.Part.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes from FRR's running configuration to the desired one. Additions come before removals,
 * so that a prefix that only moves is never withdrawn, and a neighbor never lacks its filters.
 *
 * @param updates the additions and replacements, after the removal of what is in their way
 * @param removals the removal of everything else
 */
record ConfigDiff(List<Change> updates, List<Change> removals) {
  /** Adds {@code desired}, removes {@code old}, or replaces one with the other. */
  record Change(Optional<Part> old, Optional<Part> desired) {
    static Change removal(Part part) {
      return new Change(Optional.of(part), Optional.empty());
    }

    Part part() {
      return desired.or(() -> old).orElseThrow();
    }

    boolean isNetwork() {
      return part().kind() == Kind.NETWORK;
    }
  }

  static ConfigDiff between(Collection<Part> present, List<Part> desired) {
    Map<String, Part> remaining = byKey(present);
    Map<String, Part> wanted = byKey(desired);
    List<Change> updates = new ArrayList<>();
    for (Part part : owners(present)) {
      Part next = wanted.get(part.key());
      if (!remaining.containsKey(part.key())) {
        continue;
      }
      if (next == null) {
        // These go first: FRR allows one instance per VRF, and extras may define the same neighbor.
        dropContents(part, remaining, updates);
        updates.add(Change.removal(part));
        remaining.remove(part.key());
      } else if (part.kind() == Kind.NEIGHBOR && !isSame(part, next)) {
        dropContents(part, remaining, updates);
      }
    }
    Set<String> changedExtras = changedExtras(remaining, desired);
    for (Part obstacle : obstacles(remaining, wanted, changedExtras)) {
      updates.add(Change.removal(obstacle));
      remaining.remove(obstacle.key());
    }
    for (Part part : desired) {
      Part old = remaining.remove(part.key());
      if (!isSame(part, old) || changedExtras.contains(part.key())) {
        updates.add(new Change(Optional.ofNullable(old), Optional.of(part)));
      }
    }
    return new ConfigDiff(
        updates,
        remaining.values().stream()
            .sorted(
                Comparator.comparing(Part::kind)
                    .thenComparing((Part part) -> part.path().size())
                    .thenComparing(Part::key)
                    .reversed())
            .map(Change::removal)
            .toList());
  }

  /** Returns all changes in the order in which to apply them. */
  List<Change> all() {
    return Stream.concat(updates.stream(), removals.stream()).toList();
  }

  /** Returns the instances, and then the neighbors. */
  private static List<Part> owners(Collection<Part> parts) {
    return parts.stream()
        .filter(part -> part.kind() == Kind.INSTANCE || part.kind() == Kind.NEIGHBOR)
        .sorted(Comparator.comparing(Part::kind))
        .toList();
  }

  private static Map<String, Part> byKey(Collection<Part> parts) {
    Map<String, Part> byKey = new HashMap<>();
    parts.forEach(part -> byKey.put(part.key(), part));
    return byKey;
  }

  private static boolean isSame(Part part, @Nullable Part other) {
    return other != null && part.identity().equals(other.identity());
  }

  /** The contents go with their instance or neighbor, but the receipts of extra lines do not. */
  private static void dropContents(Part owner, Map<String, Part> remaining, List<Change> updates) {
    for (Part part : remaining.values().stream().filter(one -> one.isWithin(owner)).toList()) {
      remaining.remove(part.key());
      if (part.kind().isExtra()) {
        updates.add(Change.removal(part.withoutRemoval()));
      }
    }
  }

  /** Returns the keys of the extras that differ, and of later ones that may override them. */
  private static Set<String> changedExtras(Map<String, Part> present, List<Part> desired) {
    Set<String> subjects = new HashSet<>();
    Set<String> keys = new HashSet<>();
    for (Part part : extras(desired).toList()) {
      String subject = ExtraConfiguration.subject(part);
      if (!isSame(part, present.get(part.key())) || subjects.contains(subject)) {
        subjects.add(subject);
        keys.add(part.key());
      }
    }
    return keys;
  }

  /**
   * Returns the extras that new ones cannot overwrite. FRR would append an unnumbered entry to the
   * old ones of its list, and keep the old lines of a route map entry whose action changes. A new
   * session would also open with an old graceful restart time.
   */
  private static List<Part> obstacles(
      Map<String, Part> present, Map<String, Part> wanted, Set<String> changed) {
    Set<String> lists = subjects(wanted.values(), ExtraConfiguration::isUnnumberedEntry);
    Set<String> blocks = subjects(wanted.values(), ExtraConfiguration::entersContext);
    return extras(present.values())
        .filter(
            part -> {
              String subject = ExtraConfiguration.subject(part);
              return wanted.containsKey(part.key())
                  ? lists.contains(subject) && changed.contains(part.key())
                  : lists.contains(subject)
                      || blocks.contains(subject)
                      || ExtraConfiguration.isRestartTime(part);
            })
        .toList();
  }

  private static Set<String> subjects(Collection<Part> parts, Predicate<String> firstLine) {
    return extras(parts)
        .filter(part -> firstLine.test(part.firstLine()))
        .map(ExtraConfiguration::subject)
        .collect(Collectors.toSet());
  }

  private static Stream<Part> extras(Collection<Part> parts) {
    return parts.stream().filter(part -> part.kind().isExtra());
  }
}
