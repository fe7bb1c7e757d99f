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
  NO_ANSWER(Harm.NONE),

  /** The rules of the owner's service proxy may be outdated. It may well still forward. */
  OWNER_SUSPECTED(Harm.NONE),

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

    /** The move is refused if it ends any session. */
    NONE
  }

  private final Harm harm;

  MoveReason(Harm harm) {
    this.harm = harm;
  }

  /** Returns whether the reason is a doubt about the owner, whose speaker may then be missing. */
  boolean isSuspicion() {
    return this == NO_ANSWER || this == OWNER_SUSPECTED || this == OWNER_NOT_READY;
  }

  Harm harm() {
    return harm;
  }
}
