package io.herald.announcer.takeover;

import java.time.Duration;

/**
 * Tracks the periods in which most watched nodes seemed dead. This node was then probably cut off
 * itself, and the owners never stopped. They would yield to its takeovers, so it holds back such
 * claims until it has heard the others again for a while. Not thread-safe.
 */
final class IsolationTracker {

  /**
   * How long the others must be heard again before the claims count. Claims made this long before
   * the doubt began are in doubt too, as nodes are suspected one after the other.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private boolean isolated;
  private boolean everIsolated;
  private long isolatedFrom;
  private long isolatedUntil;

  /** Records whether most of the others seem dead at {@code now}. */
  void isolated(boolean nowIsolated, long now) {
    if (nowIsolated && !isolated && !isActive(now)) {
      isolatedFrom = now;
    } else if (isolated && !nowIsolated) {
      isolatedUntil = now;
    }
    isolated = nowIsolated;
    everIsolated |= nowIsolated;
  }

  private boolean isActive(long now) {
    return isolated || (everIsolated && now - isolatedUntil <= GRACE_PERIOD.toNanos());
  }

  /** Whether a takeover at {@code since} is in doubt. */
  boolean isInDoubt(long since, long now) {
    return isActive(now)
        && isRecent(since, isolatedFrom)
        && (isolated || since - isolatedUntil <= 0);
  }

  /** Returns whether a takeover at {@code since} may still become doubtful. */
  static boolean isRecent(long since, long now) {
    return now - since < GRACE_PERIOD.toNanos();
  }
}
