package io.herald.model.report;

/**
 * The result of a node's path probes, which test whether it can handle the packets of a spread
 * address. The node sends each probe to other nodes, whose rules return it so that it looks like a
 * packet from a client behind a router.
 *
 * @param accepted whether the node's kernel forwards the probes, which {@code rp_filter} can
 *     prevent
 * @param returnPath the interface by which a pod's reply to that client left or, if no pod replied,
 *     by which the routing table would send it
 */
public record PathResult(Delivery delivery, boolean accepted, Exit returnPath) {
  /**
   * How far a path probe, which imitates a client's packet, gets through the node's nftables rules.
   */
  public enum Delivery {
    /** The path probes do not reach the node's nftables rules. */
    LOST,
    /**
     * The path probes reach the node's nftables rules, but the node cannot send the copy with which
     * it searches other nodes for a packet's connection. An outgoing firewall can cause this.
     */
    SEARCH_BLOCKED,
    WORKS
  }

  /**
   * The interface by which a reply leaves the node, compared with the one on which the path probe
   * arrived. The constants are ordered from the worst (no route at all) to the best.
   */
  public enum Exit {
    NONE,
    OTHER_LINK,
    SAME_LINK
  }

  /**
   * Returns the result for path probes that are lost or blocked before the kernel routes them. Its
   * components about routing have their worst values, since routing was not tested.
   */
  public static PathResult failed(Delivery delivery) {
    return new PathResult(delivery, false, Exit.NONE);
  }

  public boolean works() {
    return delivery == Delivery.WORKS;
  }
}
