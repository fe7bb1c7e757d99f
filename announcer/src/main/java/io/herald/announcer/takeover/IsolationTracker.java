package io.herald.announcer.takeover;

import io.herald.model.nodes.Outage;
import java.time.Duration;

/**
 * Tracks the periods in which most of the nodes that this speaker watches seemed dead at once. Not
 * thread-safe.
 *
 * <p>In such a period this node was probably cut off itself, and the owners never stopped
 * answering. Its takeovers have higher epochs, so those owners would have to yield when the
 * partition ends. The takeovers are therefore marked "in doubt": they lose every conflict with a
 * node that is not in doubt, and are not reported to the allocator until the heartbeats have been
 * back for {@link #GRACE_PERIOD}.
 */
final class IsolationTracker {

  /**
   * The margin on both sides of a period in which this node seemed cut off. Its takeovers stay
   * suspect for this long after the heartbeats return, so that a live owner can object. Takeovers
   * made this long before the period are suspect too, because the other nodes time out one after
   * the other.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private boolean isolated;
  private boolean everIsolated;
  private long isolatedFrom;
  private long isolatedUntil;
  private boolean reachedNoHost;

  /**
   * Records whether most of the nodes that this speaker watches seem dead at the time {@code now}.
   *
   * @param alone whether this node reaches no other host either
   */
  void isolated(boolean nowIsolated, boolean alone, long now) {
    if (nowIsolated && !isolated && !isInOrJustAfterIsolation(now)) {
      isolatedFrom = now;
      reachedNoHost = false;
    } else if (isolated && !nowIsolated) {
      isolatedUntil = now;
    }
    reachedNoHost = nowIsolated ? alone : reachedNoHost;
    isolated = nowIsolated;
    everIsolated |= nowIsolated;
  }

  private boolean isInOrJustAfterIsolation(long now) {
    return isolated || (everIsolated && now - isolatedUntil <= GRACE_PERIOD.toNanos());
  }

  /**
   * Returns whether a takeover at the time {@code since} may have been a mistake, because this node
   * seemed cut off then or shortly afterwards. The doubt ends {@link #GRACE_PERIOD} after the
   * isolation does.
   */
  boolean isInDoubt(long since, long now) {
    return isInOrJustAfterIsolation(now)
        && isRecent(since, isolatedFrom)
        && (isolated || since - isolatedUntil <= 0);
  }

  /**
   * Returns whether this node has just been cut off from all hosts for long enough to prove a
   * failure. A node that has taken over from it was then right, even if it doubts that itself.
   */
  boolean hasFailed(long now) {
    return reachedNoHost
        && isInOrJustAfterIsolation(now)
        && (isolated ? now : isolatedUntil) - isolatedFrom >= Outage.DEFAULT_PROOF.toNanos();
  }

  /**
   * Returns whether a takeover at the time {@code since} is more recent than {@link #GRACE_PERIOD},
   * so that it would be suspect if this node turned out to be cut off at {@code now}.
   */
  static boolean isRecent(long since, long now) {
    return now - since < GRACE_PERIOD.toNanos();
  }
}
