package io.herald.placement.owners;

import io.herald.model.snapshot.Node;
import io.herald.placement.owners.EligibleNode.Availability;
import java.util.Comparator;

/**
 * The part of a node's rank that is the same for every address: whether the node is shutting down,
 * not Ready, excluded by its label, or retiring. Both layer 2 and BGP prefer the nodes that come
 * first in {@link #BEST_FIRST}, and use the others only as a last resort.
 */
public final class NodeRank {
  /**
   * Orders nodes from best to worst: available, retiring, excluded by label, not Ready, and
   * shutting down. A node that is shutting down is last because it would soon have to give an
   * address up again.
   */
  public static final Comparator<NodeRank> BEST_FIRST =
      Comparator.comparing((NodeRank rank) -> rank.availability.isLeaving())
          .thenComparing(rank -> rank.notReady)
          .thenComparing(rank -> rank.availability);

  private final Availability availability;
  private final boolean notReady;

  NodeRank(Availability availability, boolean notReady) {
    this.availability = availability;
    this.notReady = notReady;
  }

  /**
   * Returns the node's rank for advertising routes over BGP. The label {@code herald.io/retiring}
   * is ignored, because a BGP router cannot send only the existing clients to a node and the new
   * ones elsewhere. So is the condition {@code Ready}: a node that is not Ready may still forward,
   * and withdrawing its routes would cut its connections.
   */
  public static NodeRank forBgp(Node node, PlacementSettings settings) {
    Availability availability = Availability.of(node, false, settings.ignoreExcludeLabel());
    return new NodeRank(
        availability == Availability.RETIRING ? Availability.AVAILABLE : availability, false);
  }

  public boolean isExcluded() {
    return availability.isExcluded();
  }
}
