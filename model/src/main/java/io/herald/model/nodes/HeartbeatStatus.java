package io.herald.model.nodes;

/** The state of another node's speaker, judging only by its heartbeats (hellos). */
public enum HeartbeatStatus {
  UNKNOWN,
  HEARD,
  LEAVING,
  /** The hello comes from a different process than the one in the node's report. */
  RESTARTED,
  /** No hello arrives, but the node's kernel accepts or refuses connections. */
  NO_PROCESS,
  /** Neither a hello nor an answer of the node's kernel arrives. */
  SILENT;

  public boolean isHeard() {
    return this == HEARD || this == LEAVING || this == RESTARTED;
  }

  /** Whether hellos used to arrive and have stopped. */
  public boolean isMissed() {
    return this == NO_PROCESS || this == SILENT;
  }
}
