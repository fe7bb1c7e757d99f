package io.herald.model.nodes;

/** The state of another node, as the decision about a takeover sees it. */
public enum NodeStatus {
  /** Its speaker's hello arrives. */
  UP,
  /** Its speaker is gone or hangs, but the node works. It keeps its addresses. */
  SPEAKER_DOWN,
  /** The node is dead, unreachable, or fails a check while its speaker is down. */
  NODE_DOWN,
  /**
   * The hello comes from a different process than the one in the plan. That process has not joined
   * the cluster yet, and answers only for the addresses that it claims itself.
   */
  RESTARTED,
  /** Its speaker has said that it is about to stop. */
  LEAVING,
  /** No hello has arrived yet: the speaker may be starting, or its hello may be blocked. */
  UNKNOWN;

  /** Whether its hello arrives. Then claims reach it too, whichever cluster it is in. */
  public boolean isHeard() {
    return this == UP || this == RESTARTED || this == LEAVING;
  }
}
