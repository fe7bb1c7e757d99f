package io.herald.health.heartbeat;

import java.util.Locale;

/** A peer's status according to its heartbeats (hellos). */
public enum PeerStatus {
  /** Never heard, or no longer watched. */
  UNKNOWN,
  /** Heard within the deadline. */
  ALIVE,
  /** Missed its deadline, or its process is known to be gone. */
  DEAD,
  /** Alive, and about to stop. */
  LEAVING;

  /** Returns the value in metrics and {@code /state}, which must stay the same. */
  public String label() {
    return this == DEAD ? "suspected" : name().toLowerCase(Locale.ROOT);
  }
}
