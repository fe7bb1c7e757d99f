package io.herald.health.liveness;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks whether this node is itself cut off from the network. Such a node sees all others fail. If
 * it took their addresses over, its gratuitous ARP would redirect the clients as soon as its
 * network returned.
 *
 * <p>When the last heartbeats stop, takeovers wait for a check of the LAN. If the first check
 * reaches any host, or finds no host to ask, the other nodes really have failed. Otherwise
 * takeovers wait until a host is reached, and then for as long again as the outage lasted, up to
 * {@link #GRACE}.
 *
 * <p>Without heartbeats, nothing shows if this node's network fails after that check. The check is
 * therefore repeated while a takeover waits for proof. It can suspend takeovers only once more, so
 * that a router that answers unreliably cannot prevent them.
 *
 * <p>Not thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class OwnConnectivity {

  /**
   * The longest time that the other nodes get to return after this node's own network has returned.
   * The ports of a restarted switch come up within this time of each other, and MetalLB waits as
   * long for a node.
   */
  static final Duration GRACE = Duration.ofSeconds(5);

  /** The result of checking whether this node still reaches any other host on the LAN. */
  public enum Lan {
    /** Another host has answered a probe or has sent a frame, so this node's network works. */
    HEARD,
    SILENT,
    NO_CARRIER,
    /** The check could not probe anything, because the kernel knows no router or other neighbor. */
    UNKNOWN
  }

  /** A period in which this node was cut off. */
  record Gap(long from, long until) {}

  private enum State {
    CONNECTED,
    /**
     * The heartbeats of all speakers have stopped, and the first check of the LAN has no result
     * yet.
     */
    UNSURE,
    CUT_OFF
  }

  private State state = State.CONNECTED;

  /** Whether only a check of the LAN, and no heartbeat, shows that this node has a network. */
  private boolean reliesOnCheck;

  /** Whether the network has failed again since the heartbeats stopped. */
  private boolean relapsed;

  private boolean presumed;
  private Optional<Gap> lastGap = Optional.empty();
  private long lostAt;
  private long carrierSince;
  private long reconnectedAt;
  private OptionalLong graceUntil = OptionalLong.empty();

  /**
   * Records that the heartbeats of all other speakers have stopped, so this node may be cut off.
   */
  void lostContact(long now) {
    if (state == State.CONNECTED) {
      state = State.UNSURE;
      relapsed = false;
      lostAt = now;
      carrierSince = now;
    }
  }

  /**
   * Records that a packet from another host has arrived, so this node has a network. If it was cut
   * off, the other nodes now get as long to return as the outage lasted, up to {@link #GRACE}.
   */
  void heard(long now) {
    if (state == State.CUT_OFF) {
      reconnectedAt = now;
      lastGap = Optional.of(new Gap(lostAt, now));
      graceUntil = OptionalLong.of(now + Math.min(GRACE.toNanos(), now - lostAt));
    }
    state = State.CONNECTED;
    presumed = false;
    reliesOnCheck = false;
  }

  /**
   * Records the result of checking whether this node still reaches the LAN.
   *
   * @param onePeer whether this speaker watches at most one other node. That node may run on the
   *     same machine as the router, so that both fail together. This node therefore allows
   *     takeovers again without any answer once its link has had a carrier for {@link #GRACE}
   */
  void checked(Lan result, boolean onePeer, long now) {
    if (reliesOnCheck && result != Lan.HEARD && !needsCheck()) {
      lostContact(now);
      relapsed = true;
    }
    reliesOnCheck = false;
    if (result == Lan.NO_CARRIER) {
      carrierSince = now;
    }
    if (result == Lan.HEARD) {
      heard(now);
      reliesOnCheck = !relapsed;
    } else if (needsCheck()) {
      boolean inconclusive = result == Lan.UNKNOWN && state == State.UNSURE;
      boolean overdue = onePeer && now - carrierSince >= GRACE.toNanos();
      presumed = overdue;
      state = inconclusive || overdue ? State.CONNECTED : State.CUT_OFF;
    }
  }

  /** Returns whether the check should be repeated, although it has succeeded. */
  boolean reliesOnCheck() {
    return reliesOnCheck;
  }

  /** Returns whether this node allows takeovers although it has reached no host. */
  boolean isPresumed() {
    return presumed;
  }

  /** Returns the last outage of this node that has ended. */
  Optional<Gap> lastGap() {
    return lastGap;
  }

  boolean needsCheck() {
    return state != State.CONNECTED;
  }

  /**
   * Returns whether an outage of this node's own network may explain why another node has been
   * silent since {@code silentSince}. If so, that node keeps its addresses for now.
   */
  boolean explains(long silentSince, long now) {
    return needsCheck()
        || (graceUntil.isPresent()
            && now - graceUntil.getAsLong() < 0
            && silentSince - reconnectedAt <= 0);
  }
}
