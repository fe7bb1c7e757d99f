package io.herald.dynamicpools.prefix;

import io.herald.model.net.Cidr;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses a pool's prefix from what the nodes see. */
public final class PrefixVote {
  private PrefixVote() {}

  /**
   * Returns the prefix that most nodes want to change to, or else the current one.
   *
   * @param nodes the sightings of each live node that listens on the pool's interface
   */
  public static Optional<Cidr> choose(
      Optional<Cidr> current, Cidr within, List<List<ObservedPrefix>> nodes) {
    List<Cidr> votes =
        nodes.stream()
            .map(
                all ->
                    all.stream()
                        .filter(sighting -> within.contains(sighting.prefix().address()))
                        .toList())
            .flatMap(seen -> successor(current, withoutStrays(seen)).stream())
            .toList();
    return votes.stream()
        .filter(prefix -> 2 * Collections.frequency(votes, prefix) > nodes.size())
        .findFirst()
        .or(() -> current);
  }

  /** Hosts that are not default routers count only while no default router has a steady prefix. */
  private static List<ObservedPrefix> withoutStrays(List<ObservedPrefix> seen) {
    return seen.stream().anyMatch(sighting -> sighting.routed() && sighting.steady())
        ? seen.stream().filter(ObservedPrefix::routed).toList()
        : seen;
  }

  /**
   * While the current prefix is advertised, only its own router can replace it with a newer one.
   */
  private static Optional<Cidr> successor(Optional<Cidr> current, List<ObservedPrefix> seen) {
    Optional<ObservedPrefix> kept =
        seen.stream()
            .filter(sighting -> current.equals(Optional.of(sighting.prefix())))
            .findFirst();
    List<ObservedPrefix> candidates =
        seen.stream()
            .filter(
                sighting ->
                    kept.map(
                            old -> old.router().equals(sighting.router()) && isNewer(sighting, old))
                        .orElse(true))
            .toList();
    // Prefixes that appeared together are ordered by address, so that all nodes choose the same.
    return candidates.stream()
        .filter(sighting -> candidates.stream().noneMatch(other -> isNewer(other, sighting)))
        .min(Comparator.comparing(sighting -> sighting.prefix().address()))
        .filter(ObservedPrefix::steady)
        .map(ObservedPrefix::prefix);
  }

  private static boolean isNewer(ObservedPrefix one, ObservedPrefix other) {
    return one.since() - other.since() > PrefixWatch.MAX_GAP;
  }
}
