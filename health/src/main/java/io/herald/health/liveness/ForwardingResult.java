package io.herald.health.liveness;

/**
 * The result of the forwarding check for another node whose speaker is down. This speaker sends
 * probes, which are TCP SYNs for Services, to that node's MAC address. The result depends on which
 * of them are answered.
 */
public enum ForwardingResult {
  /**
   * The probes show neither that the node forwards traffic nor that it fails. For example, there is
   * no Service to probe, or the probes get no answer through any node.
   */
  UNKNOWN,

  /**
   * A probe through the node was answered recently, and the node is neither {@link #DEGRADED} nor
   * {@link #FAILING}.
   */
  PASSING,
  /**
   * Several recent probes of the API server's Service through the node were lost, as {@code
   * ProbeHistory.isLossy} defines it. This result does not apply if the other Services answer
   * through the node without loss, because clients are then unaffected.
   */
  DEGRADED,
  /**
   * The API server's Service has stopped answering through the node, although it still answers
   * through another node. The node has not forwarded a probe of any other Service since then.
   */
  FAILING
}
