package io.herald.health.heartbeat;

import java.util.Locale;

/** A peer's status according to its heartbeats. */
public enum PeerStatus {
  /**
   * No heartbeat has ever arrived from the peer, or its heartbeats stopped while it was not
   * watched.
   */
  UNKNOWN,
  /** The peer's last heartbeat arrived within the deadline. */
  ALIVE,
  /** The peer has missed its deadline, or its process is known to be gone. */
  DEAD,
  /** The peer is alive, and its heartbeats say that it is about to stop. */
  LEAVING;

  /**
   * Returns the name of this status in metrics and {@code /state}. Users depend on these names, so
   * they must not change.
   */
  public String label() {
    return this == DEAD ? "suspected" : name().toLowerCase(Locale.ROOT);
  }
}
