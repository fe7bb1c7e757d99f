package io.herald.allocator.placement;

import io.herald.allocator.placement.Contender.Availability;
import io.herald.model.snapshot.Node;
import java.util.Comparator;

/**
 * How suitable a node is for announcing, whatever the address. Layer 2 and BGP both prefer the
 * nodes that come first in this order, and use the others only as a last resort.
 */
public final class Standing {
  /** A leaving node comes last, because it would soon have to give the address up again. */
  public static final Comparator<Standing> BEST_FIRST =
      Comparator.comparing((Standing standing) -> standing.availability.isLeaving())
          .thenComparing(standing -> standing.notReady)
          .thenComparing(standing -> standing.availability);

  private final Availability availability;
  private final boolean notReady;

  Standing(Availability availability, boolean notReady) {
    this.availability = availability;
    this.notReady = notReady;
  }

  /**
   * A retiring node counts as available here, because a router cannot tell new clients from old
   * ones.
   */
  public static Standing forBgp(Node node, NodeHealth health, PlacementSettings settings) {
    Availability availability = Availability.of(node, false, settings.ignoreExcludeLabel());
    return new Standing(
        availability == Availability.RETIRING ? Availability.AVAILABLE : availability,
        health.isNotReady(node.name()));
  }

  public boolean isExcluded() {
    return availability.isExcluded();
  }
}
