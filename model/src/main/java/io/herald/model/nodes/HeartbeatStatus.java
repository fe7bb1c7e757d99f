package io.herald.model.nodes;

/**
 * The state of another node's speaker, judging only by its heartbeats. {@link NodeStatus} combines
 * it with the results of other checks.
 */
public enum HeartbeatStatus {
  UNKNOWN,
  HEARD,
  LEAVING,
  /**
   * Heartbeats arrive, but from a different speaker process than the one that wrote the node's
   * replicated {@code SpeakerReport}.
   */
  RESTARTED,
  /**
   * The speaker's heartbeats have stopped, but its node's kernel still accepts or refuses
   * connections.
   */
  NO_PROCESS,
  /** The speaker's heartbeats have stopped, and its node's kernel does not respond either. */
  SILENT;

  public boolean isArriving() {
    return this == HEARD || this == LEAVING || this == RESTARTED;
  }

  /** Returns whether heartbeats from the speaker arrived earlier and have stopped. */
  public boolean isMissed() {
    return this == NO_PROCESS || this == SILENT;
  }
}
