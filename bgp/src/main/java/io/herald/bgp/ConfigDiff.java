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
 * The changes that turn FRR's running configuration into the desired one. Additions come before
 * removals, so that a prefix whose attributes change is never withdrawn, and a neighbor is never
 * without its route maps.
 *
 * @param updates the additions and replacements, preceded by the removals that must happen first
 * @param removals the remaining removals, which are applied after the updates
 */
record ConfigDiff(List<Change> updates, List<Change> removals) {
  /**
   * One change to FRR's configuration: an addition if only {@code desired} is present, a removal if
   * only {@code old} is, and a replacement if both are.
   */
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
    for (Part part : neighborsAndInstances(present)) {
      Part next = wanted.get(part.key());

      if (next == null) {
        // Remove an unwanted BGP instance or neighbor before anything is added. FRR allows only one
        // instance per VRF, and new bgpextras lines may define a neighbor with the same address.
        dropContents(part, remaining, updates);
        updates.add(Change.removal(part));
        remaining.remove(part.key());
      } else if (part.kind() == Kind.NEIGHBOR && !isSame(part, next)) {
        dropContents(part, remaining, updates);
      }
    }
    Set<String> changedExtras = changedExtras(remaining, desired);
    for (Part extra : extrasToRemoveFirst(remaining, wanted, changedExtras)) {
      updates.add(Change.removal(extra));
      remaining.remove(extra.key());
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

  /**
   * Returns the neighbors among these parts, followed by the BGP instances. Neighbors must be
   * removed first, because only then does FRR tell the router that the session has ended for good.
   * The router otherwise waits for a graceful restart, and an FRR router with dynamic neighbors
   * crashes when that wait ends.
   */
  private static List<Part> neighborsAndInstances(Collection<Part> parts) {
    return parts.stream()
        .filter(part -> part.kind() == Kind.INSTANCE || part.kind() == Kind.NEIGHBOR)
        .sorted(Comparator.comparing(Part::kind).reversed())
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

  /**
   * Removes the lines inside {@code owner}, a BGP instance or neighbor that is being deleted, from
   * {@code remaining}, because FRR deletes them together with it. The {@linkplain OwnershipMarkers
   * ownership markers} of {@code bgpextras} lines are separate route maps, so their removal is
   * added to {@code updates}.
   */
  private static void dropContents(Part owner, Map<String, Part> remaining, List<Change> updates) {
    for (Part part :
        remaining.values().stream().filter(candidate -> candidate.isWithin(owner)).toList()) {
      remaining.remove(part.key());
      if (part.kind().isExtra()) {
        updates.add(Change.removal(part.withoutRemoval()));
      }
    }
  }

  /**
   * Returns the keys of the {@code bgpextras} lines that must be sent. These are the new and
   * changed lines, and all later lines for the same setting or list, so that the last line still
   * wins.
   */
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
   * Returns the old {@code bgpextras} lines that must be removed before the new ones are sent,
   * because the new ones would not overwrite them. There are three cases:
   *
   * <ul>
   *   <li>FRR appends a list entry without a sequence number after the old entries of its list.
   *   <li>FRR keeps the old lines of a route map entry that changes between permit and deny.
   *   <li>A new session would open with the old graceful restart time.
   * </ul>
   */
  private static List<Part> extrasToRemoveFirst(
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
