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
      Optional<Cidr> current, Cidr within, List<List<PrefixSighting>> nodes) {
    List<Cidr> votes =
        nodes.stream()
            .map(
                all -> all.stream().filter(one -> within.contains(one.prefix().address())).toList())
            .flatMap(seen -> successor(current, withoutStrays(seen)).stream())
            .toList();
    return votes.stream()
        .filter(prefix -> 2 * Collections.frequency(votes, prefix) > nodes.size())
        .findFirst()
        .or(() -> current);
  }

  /** Hosts that are not default routers count only while no default router has a steady prefix. */
  private static List<PrefixSighting> withoutStrays(List<PrefixSighting> seen) {
    return seen.stream().anyMatch(one -> one.routed() && one.steady())
        ? seen.stream().filter(PrefixSighting::routed).toList()
        : seen;
  }

  /**
   * While the current prefix is advertised, only its own router can replace it with a newer one.
   */
  private static Optional<Cidr> successor(Optional<Cidr> current, List<PrefixSighting> seen) {
    Optional<PrefixSighting> kept =
        seen.stream().filter(one -> current.equals(Optional.of(one.prefix()))).findFirst();
    List<PrefixSighting> candidates =
        seen.stream()
            .filter(
                one ->
                    kept.map(old -> old.router().equals(one.router()) && isNewer(one, old))
                        .orElse(true))
            .toList();
    // Prefixes that appeared together are ordered by address, so that all nodes choose the same.
    return candidates.stream()
        .filter(one -> candidates.stream().noneMatch(other -> isNewer(other, one)))
        .min(Comparator.comparing(one -> one.prefix().address()))
        .filter(PrefixSighting::steady)
        .map(PrefixSighting::prefix);
  }

  private static boolean isNewer(PrefixSighting one, PrefixSighting other) {
    return one.since() - other.since() > PrefixWatch.MAX_GAP;
  }
}
