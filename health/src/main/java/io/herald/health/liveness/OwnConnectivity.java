package io.herald.health.liveness;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Tracks whether this node is itself cut off, in which case the silence of others proves nothing.
 * Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class OwnConnectivity {

  /**
   * The ports of a switch return within this time of each other. MetalLB waits as long for a node.
   */
  static final Duration GRACE = Duration.ofSeconds(5);

  /** The result of a check of this node's own network. */
  public enum Lan {
    /** Another host was heard. */
    HEARD,
    SILENT,
    NO_CARRIER,
    /** No host is known that could answer. */
    UNKNOWN
  }

  private enum State {
    CONNECTED,
    /** No speaker is heard, and the first check has no result yet. */
    UNSURE,
    CUT_OFF
  }

  private State state = State.CONNECTED;
  private long lostAt;
  private long carrierSince;
  private long reconnectedAt;
  private OptionalLong graceUntil = OptionalLong.empty();

  /** Records that a speaker has fallen silent while no other is heard. */
  void lostContact(long now) {
    if (state == State.CONNECTED) {
      state = State.UNSURE;
      lostAt = now;
      carrierSince = now;
    }
  }

  /** Records that a host was heard. The shorter the outage, the less time others get to return. */
  void heard(long now) {
    if (state == State.CUT_OFF) {
      reconnectedAt = now;
      graceUntil = OptionalLong.of(now + Math.min(GRACE.toNanos(), now - lostAt));
    }
    state = State.CONNECTED;
  }

  /**
   * Records the result of a check.
   *
   * @param onePeer whether there is only one other node. It can share a machine with the router, so
   *     the silence of both delays a takeover only for a while
   */
  void checked(Lan result, boolean onePeer, long now) {
    if (result == Lan.NO_CARRIER) {
      carrierSince = now;
    }
    if (result == Lan.HEARD) {
      heard(now);
    } else if (needsCheck()) {
      boolean inconclusive = result == Lan.UNKNOWN && state == State.UNSURE;
      boolean overdue = onePeer && now - carrierSince >= GRACE.toNanos();
      state = inconclusive || overdue ? State.CONNECTED : State.CUT_OFF;
    }
  }

  boolean needsCheck() {
    return state != State.CONNECTED;
  }

  /** Returns whether this node's own outage may explain a silence that began at this time. */
  boolean explains(long silentSince, long now) {
    return needsCheck()
        || (graceUntil.isPresent()
            && now - graceUntil.getAsLong() < 0
            && silentSince - reconnectedAt <= 0);
  }
}
