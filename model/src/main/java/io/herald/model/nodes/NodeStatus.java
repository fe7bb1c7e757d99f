package io.herald.model.nodes;

/**
 * The state of another node, from which a standby decides whether to take over that node's
 * addresses.
 */
public enum NodeStatus {
  /** Heartbeats arrive from the node's speaker. */
  UP,
  /** The node's speaker has ended or hangs, but the node still works, so it keeps its addresses. */
  SPEAKER_DOWN,
  /**
   * The node is dead or unreachable, or it fails a health check while its speaker is down. Standbys
   * take over its addresses.
   */
  NODE_DOWN,
  /**
   * The node's speaker has restarted: heartbeats arrive from a new process, which has not joined
   * the Akka cluster yet. The plan does not show which addresses that process announces. Only the
   * process's own claim messages do.
   */
  RESTARTED,
  /** The node's speaker has reported that it is about to stop. */
  LEAVING,
  /**
   * No heartbeat has arrived from the node yet. Its speaker may be starting, or a firewall may
   * block the heartbeats.
   */
  UNKNOWN;

  /**
   * Returns whether heartbeats arrive from the node's speaker. If so, claims (messages that a node
   * announces an address) can reach that speaker through the heartbeat sockets, even if it is in
   * another Akka cluster.
   */
  public boolean hasHeartbeat() {
    return this == UP || this == RESTARTED || this == LEAVING;
  }
}
