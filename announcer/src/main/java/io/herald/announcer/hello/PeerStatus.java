package io.herald.announcer.hello;

/** A peer's status according to the hello protocol. */
public enum PeerStatus {
  /** Never heard, or no longer watched. */
  UNKNOWN,
  /** Heard within the deadline. */
  ALIVE,
  /** Considered dead. */
  SUSPECTED,
  /** Alive, and about to stop. */
  LEAVING
}
