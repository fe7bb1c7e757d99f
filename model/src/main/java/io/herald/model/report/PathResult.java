package io.herald.model.report;

/**
 * What a node does with path probes, which look like packets of a client behind a router.
 *
 * @param accepted whether the kernel routes them on, which {@code rp_filter} can prevent
 * @param wayBack where a pod's reply to that client went or, if no pod replied, where the routing
 *     table would send it
 */
public record PathResult(Delivery delivery, boolean accepted, Exit wayBack) {
  /** How far the probes get. */
  public enum Delivery {
    /** They do not reach the node's rules. */
    LOST,
    /** They reach the rules, but the copy that searches other nodes does not leave. */
    SEARCH_BLOCKED,
    WORKS
  }

  /** The interface by which a packet leaves, relative to the probe's. The most direct is last. */
  public enum Exit {
    NONE,
    OTHER_LINK,
    SAME_LINK
  }

  /** The result of probes that do not get all the way, and so say nothing about routing. */
  public static PathResult failed(Delivery delivery) {
    return new PathResult(delivery, false, Exit.NONE);
  }

  public boolean works() {
    return delivery == Delivery.WORKS;
  }
}
