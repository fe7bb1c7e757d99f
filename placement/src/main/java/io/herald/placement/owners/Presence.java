package io.herald.placement.owners;

/** What the allocator knows about a node's speaker, which decides what the node may own. */
enum Presence {
  REACHABLE,

  /**
   * The speaker has been unreachable only briefly. Its node is ranked as usual, but is the last
   * choice for a new address, and no move that must be harmless begins or ends there.
   */
  UNREACHABLE,

  /**
   * The node is alive while its speaker is down, as during an update of Herald, and stand-ins
   * answer for it. No standby takes over from a live node, so the node is ranked for the addresses
   * that it owns, and loses them through the gate. It gets only an address that has been announced
   * before, and that no node with a speaker may announce.
   */
  REPLACED,

  /**
   * The node may be dead, or cut off and still answering clients. It is not ranked, and keeps its
   * addresses until a standby takes them over, or it fails a health check that another node passes.
   *
   * <p>This makes a partition safe without counting the nodes on each side. The allocator may run
   * on the smaller side, and its plan is the newest when the partition heals. If that plan left out
   * the other side, its higher epochs would move every address.
   */
  MISSING,

  /**
   * The node has no speaker and keeps nothing. Its speaker has shut down, or left {@code
   * DepartedSpeakers.TIMEOUT} ago, or is missing while the Node is deleted or has the
   * out-of-service or a shutdown taint.
   */
  GONE;

  /** Returns whether the speaker counts as running, so that its node can take an address over. */
  boolean isLive() {
    return this == REACHABLE || this == UNREACHABLE;
  }

  /** Returns whether the speaker is not running or cannot be reached, but is expected back. */
  boolean isAbsent() {
    return this == REPLACED || this == MISSING;
  }
}
