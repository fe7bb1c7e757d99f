package io.herald.dynamicpools.prefix;

import io.herald.model.net.Cidr;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses a pool's IPv6 prefix by a majority vote among the nodes, based on the router
 * advertisements that each has received.
 */
public final class PrefixVote {
  private PrefixVote() {}

  /**
   * Returns the prefix that a pool should use. Each node votes for at most one new prefix. A prefix
   * with the votes of more than half of the nodes wins, and otherwise the current one stays.
   *
   * @param within the network that must contain the prefix
   * @param nodes for each live node that listens on the pool's interface, the prefixes that it
   *     observes
   */
  public static Optional<Cidr> choose(
      Optional<Cidr> current, Cidr within, List<List<ObservedPrefix>> nodes) {
    List<Cidr> votes = votes(current, within, nodes);
    return votes.stream()
        .filter(prefix -> 2 * Collections.frequency(votes, prefix) > nodes.size())
        .findFirst()
        .or(() -> current);
  }

  /**
   * Detects that no node observes the chosen prefix any more, and then returns a prefix that has
   * votes but no majority. The result is only reported.
   */
  public static Optional<Cidr> withoutMajority(
      Cidr chosen, Cidr within, List<List<ObservedPrefix>> nodes) {
    return nodes.stream()
            .flatMap(List::stream)
            .anyMatch(observed -> observed.prefix().equals(chosen))
        ? Optional.empty()
        : votes(Optional.of(chosen), within, nodes).stream().findFirst();
  }

  private static List<Cidr> votes(
      Optional<Cidr> current, Cidr within, List<List<ObservedPrefix>> nodes) {
    return nodes.stream()
        .map(
            all ->
                all.stream()
                    .filter(observed -> within.contains(observed.prefix().address()))
                    .toList())
        .flatMap(seen -> successor(current, withoutStrays(seen)).stream())
        .toList();
  }

  /**
   * Drops the prefixes that no default router advertises, provided that a default router has
   * advertised some prefix for {@code PrefixWatch.HOLD_TIME}. Another device on the LAN thus cannot
   * renumber the pool while the real router works.
   */
  private static List<ObservedPrefix> withoutStrays(List<ObservedPrefix> seen) {
    return seen.stream().anyMatch(observed -> observed.routed() && observed.steady())
        ? seen.stream().filter(ObservedPrefix::routed).toList()
        : seen;
  }

  /**
   * Returns the IPv6 prefix to which one node votes to move a pool, or empty if it sees no reason
   * to change. This is the newest prefix that the node observes, once it has been advertised for
   * {@code PrefixWatch.HOLD_TIME}. While the current prefix is still advertised, only a newer one
   * from the same router qualifies.
   */
  private static Optional<Cidr> successor(Optional<Cidr> current, List<ObservedPrefix> seen) {
    Optional<ObservedPrefix> kept =
        seen.stream()
            .filter(observed -> current.equals(Optional.of(observed.prefix())))
            .findFirst();
    List<ObservedPrefix> candidates =
        seen.stream()
            .filter(
                observed ->
                    kept.map(
                            old -> old.router().equals(observed.router()) && isNewer(observed, old))
                        .orElse(true))
            .toList();
    // Choose the newest prefix. Among those that appeared within PrefixWatch.MAX_GAP of each other,
    // choose the lowest, so that all nodes vote for the same one.
    return candidates.stream()
        .filter(observed -> candidates.stream().noneMatch(other -> isNewer(other, observed)))
        .min(Comparator.comparing(observed -> observed.prefix().address()))
        .filter(ObservedPrefix::steady)
        .map(ObservedPrefix::prefix);
  }

  private static boolean isNewer(ObservedPrefix one, ObservedPrefix other) {
    return one.since() - other.since() > PrefixWatch.MAX_GAP;
  }
}
