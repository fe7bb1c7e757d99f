package io.herald.health.heartbeat;

/** The reason why a peer is considered dead. */
public enum Suspicion {
  /**
   * Neither a heartbeat nor an answer to a TCP probe arrived within the deadline, as after a power
   * failure.
   */
  SILENT,
  /**
   * The peer's node accepts TCP connections, but its process has sent no heartbeat for longer than
   * the deadline for a stalled process.
   */
  STALLED,
  /**
   * The peer's node reports, by ICMP or by refusing a TCP connection, that no process listens on
   * the peer's port.
   */
  PORT_UNREACHABLE,
  /**
   * Heartbeats arrive from a new process at the peer's address, so the previous process is gone.
   */
  NEW_INCARNATION
}
