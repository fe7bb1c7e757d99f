package io.herald.health.heartbeat;

/** Why a peer is considered dead. */
public enum Suspicion {
  /** Neither the peer nor its node answered within the deadline, as after a power failure. */
  SILENT,
  /** Its node answers, but the process has been paused for longer than the stalled deadline. */
  STALLED,
  /** Its node answers that no process listens on the port. */
  PORT_UNREACHABLE,
  /** A new process was verified at the address, so the previous one is gone. */
  NEW_INCARNATION
}
