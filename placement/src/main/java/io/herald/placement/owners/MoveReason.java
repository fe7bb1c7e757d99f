package io.herald.placement.owners;

/**
 * A reason for a planned move of an address, with the harm to clients that it accepts. {@code
 * placement/DESIGN.md} has the same table, with the time that each reason waits.
 */
enum MoveReason {
  /** The owner cannot serve the address, or another node can serve it better. */
  OWNER_UNFIT(Harm.ANY),
  /** The operator has asked for the move, with a command, an annotation, a label or a selector. */
  REQUESTED(Harm.ANY),
  /** The Service no longer answers the speakers' probes through the owner. */
  NO_ANSWER(Harm.KEEPS_CONNECTIONS),

  /** The rules of the owner's service proxy may be outdated. It may well still forward. */
  OWNER_SUSPECTED(Harm.KEEPS_CONNECTIONS),

  /**
   * The owner's Node is not Ready. That says little about its traffic, and happens to healthy nodes
   * after an outage of the API server.
   */
  OWNER_NOT_READY(Harm.NONE),
  /**
   * The pods were lost with their node, and their successors are ready. Without the node rules,
   * only a move resets the connections that the owner still sends to the old pods.
   */
  PODS_LOST(Harm.UNAVOIDABLE),
  /** Another node has all pods of the address's Services. */
  ALL_PODS_ELSEWHERE(Harm.NONE),
  /** The owner is cordoned, or has the label {@code herald.io/retiring}. */
  CORDON(Harm.NONE),
  /**
   * The owner is cordoned and has none of the address's pods, as after {@code kubectl drain}. It
   * will probably go down, which would disturb the UDP flows more than a move does.
   */
  EMPTIED(Harm.UDP_FLOWS),
  /** The owner got too many addresses in a cold start, because its speaker started early. */
  BALANCE(Harm.NONE);

  /** The harm to clients that a move may cause. */
  enum Harm {
    ANY,
    /**
     * If the owner has the node rules, the move is refused unless TCP connections survive. All
     * other harm is accepted.
     */
    UNAVOIDABLE,

    /**
     * The move is refused if it cuts TCP or SCTP connections, as an immediate takeover is. UDP
     * flows and clients with session affinity may notice it.
     */
    KEEPS_CONNECTIONS,

    /** UDP flows may reach another pod, but must not stop. No other client may notice the move. */
    UDP_FLOWS,
    NONE
  }

  private final Harm harm;

  MoveReason(Harm harm) {
    this.harm = harm;
  }

  Harm harm() {
    return harm;
  }
}
