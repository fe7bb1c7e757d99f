package io.herald.announcer.takeover;

import java.time.Duration;

/**
 * Tracks the periods in which most watched nodes seemed dead. This node was then probably cut off
 * itself, and the owners never stopped. They would yield to its takeovers, so it holds back such
 * claims until it has heard the others again for a while. Not thread-safe.
 */
final class Doubt {

  /**
   * How long the others must be heard again before the claims count. Claims made this long before
   * the doubt began are in doubt too, as nodes are suspected one after the other.
   */
  private static final Duration LASTS = Duration.ofSeconds(1);

  private boolean alone;
  private boolean everAlone;
  private long from;
  private long until;

  /** Records whether most of the others seem dead at {@code now}. */
  void alone(boolean nowAlone, long now) {
    if (nowAlone && !alone && !lasts(now)) {
      from = now;
    } else if (alone && !nowAlone) {
      until = now;
    }
    alone = nowAlone;
    everAlone |= nowAlone;
  }

  private boolean lasts(long now) {
    return alone || (everAlone && now - until <= LASTS.toNanos());
  }

  /** Whether a takeover at {@code since} is in doubt. */
  boolean concerns(long since, long now) {
    return lasts(now) && isRecent(since, from) && (alone || since - until <= 0);
  }

  /** Returns whether a takeover at {@code since} may still become doubtful. */
  static boolean isRecent(long since, long now) {
    return now - since < LASTS.toNanos();
  }
}
