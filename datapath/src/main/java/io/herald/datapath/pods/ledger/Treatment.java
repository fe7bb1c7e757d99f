package io.herald.datapath.pods.ledger;

/**
 * What this node does with the traffic that a Service port has for one pod. {@link #of} is the
 * decision table.
 */
enum Treatment {
  /** Herald leaves the traffic to kube-proxy. */
  USE,

  /**
   * New connections and UDP flows go to other pods. Established TCP connections keep their
   * conntrack entries, because they can survive a short outage. UDP flows that are sessions keep
   * theirs until the failure of the pod's node is proven.
   */
  SKIP,

  /**
   * The port's TCP packets are dropped if no node knows their connection, so that the client keeps
   * retransmitting. kube-proxy would send such a packet to the same pod, but from another source
   * address. A pod that was only paused would then reset a connection that could have continued.
   */
  HOLD,

  /**
   * The pod is skipped, and its conntrack entries are deleted. The client's next packet then
   * reaches another pod, which answers with a reset unless it has taken the connection over. A rule
   * that rejects the packets would have to stay for as long as a client can be idle.
   */
  RESET;

  /** What this node knows about the pod itself. */
  enum PodCondition {
    /** Nothing proves that the pod has ended. It may be unready, or have left its Service. */
    RUNNING,
    /** The pod is ready, but does not answer the clients that connect through this node. */
    UNRESPONSIVE,
    /** The pod is still in its Service, but has been out of reach since its node fell silent. */
    UNREACHABLE,
    /** The pod has stopped; see {@link PodRecord#evidence}. */
    ENDED
  }

  /** The state of the pod's node. */
  enum NodeCondition {
    UP,
    /** The node is down without having been declared dead, or has only just returned. */
    SILENT,
    /** A majority of the speakers has declared the node dead. */
    DEAD,
    /** The node has been dead and shown no life for at least {@link NodeOutages#MIN_WAIT}. */
    LONG_DEAD;

    boolean isDead() {
      return this == DEAD || this == LONG_DEAD;
    }
  }

  /** The state of the best ready pod of the same Service port, which clients could use instead. */
  enum Alternative {
    /** No pod is ready, or all ready pods are on dead nodes. */
    NONE,
    /** The pod is unresponsive, or its node is silent. */
    DOUBTFUL,
    HEALTHY
  }

  static Treatment of(PodCondition pod, NodeCondition node, Alternative alternative) {
    if (pod == PodCondition.ENDED) {
      return RESET;
    }
    if (node.isDead() && alternative != Alternative.NONE) {
      return node == NodeCondition.LONG_DEAD ? RESET : SKIP;
    }
    if (pod == PodCondition.UNRESPONSIVE && alternative == Alternative.HEALTHY) {
      return SKIP;
    }
    if (pod == PodCondition.UNREACHABLE && alternative != Alternative.HEALTHY) {
      return HOLD;
    }
    return USE;
  }
}
