package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Set;

/**
 * Decides to which nodes an address may move for balance after a cold start. The first speakers to
 * start get all addresses, because waiting for the others would prolong the outage. An instance is
 * valid for one run of {@link Placement}.
 */
final class StartupBalance {

  /**
   * The most addresses that one plan moves for balance, so that the hand-overs cause little load.
   */
  static final int MAX_MOVES = 64;

  private final Set<IpAddress> placedEarly;
  private final HarmlessMoves moves;

  StartupBalance(Set<IpAddress> placedEarly, HarmlessMoves moves) {
    this.placedEarly = placedEarly;
    this.moves = moves;
  }

  /**
   * Returns the nodes to which the address may move to even out the number of addresses per node.
   * The list is empty unless {@code owner} has more than an even share. A target must have less
   * than an even share, and no client may notice the move. Without that limit, the first node that
   * is ready to take addresses would get too many.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner, AddressCounts owned) {
    if (!placedEarly.contains(evaluated.address())
        || evaluated.isSpread()
        || evaluated.eligibleNodes().best(owner).isEmpty()) {
      return List.of();
    }
    List<EligibleNode> equals = evaluated.eligibleNodes().best();
    int total = equals.stream().mapToInt(node -> owned.of(node.node())).sum();
    int share = (total + equals.size() - 1) / equals.size();
    return owned.of(owner) <= share
        ? List.of()
        : moves.targets(evaluated, owner).stream()
            .filter(target -> !target.cordoned() && owned.of(target.node()) < share)
            .toList();
  }
}
