package io.herald.health.liveness;

/**
 * The result of the forwarding check for another node, judging only by the TCP SYNs that this
 * speaker sends through that node.
 */
public enum ForwardingResult {
  /**
   * The check cannot tell: there is no Service to probe, or the probes get no answer through any
   * node.
   */
  UNKNOWN,
  PASSING,
  /**
   * At least 3 of the last 12 probes to the API server's Service through the node were lost, and no
   * loss-free probes to other Services show that clients are unaffected.
   */
  DEGRADED,
  /**
   * No probe through the node gets an answer, although the same probes get one through another
   * node.
   */
  FAILING
}
