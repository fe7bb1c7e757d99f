package io.herald.datapath.pods.ledger;

import io.herald.model.net.Flow;

/**
 * The reason for deleting conntrack entries of a pod, which decides the entries that it covers. A
 * later constant covers at least as many as an earlier one.
 */
public enum Evidence {
  SKIPPED("the pod is skipped"),
  STALLED("these connections have stalled, none of the pod's works, and the pod misses its probes"),
  STALLED_WITHOUT_PROBES(
      "these connections have stalled, none of the pod's works, and the pod has left a Service"
          + " that is exempt from probes"),
  DEAD_NODE("the pod's node is dead, and neither its kernel nor its pods answer"),
  TERMINATED("the pod was terminating, has left its Service, and no longer answers"),
  REBOOTED("the pod's node has rebooted, and the pod has left its Service and no longer answers");

  private final String description;

  Evidence(String description) {
    this.description = description;
  }

  public String description() {
    return description;
  }

  /** Returns whether the evidence shows that the pod has ended. */
  boolean isProof() {
    return compareTo(DEAD_NODE) >= 0;
  }

  /** Returns whether the evidence covers a TCP connection only once that has stalled. */
  boolean needsStall() {
    return this == STALLED || this == STALLED_WITHOUT_PROBES;
  }

  /** Returns whether an entry is covered. UDP flows and unanswered entries always are. */
  boolean covers(Flow flow) {
    return flow.isUdp() || !flow.answered() || isProof() || (needsStall() && flow.isStalled());
  }
}
