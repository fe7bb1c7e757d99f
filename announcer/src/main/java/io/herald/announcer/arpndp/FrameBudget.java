package io.herald.announcer.arpndp;

/** A token bucket with a burst of 10 ms. */
final class FrameBudget {

  private static final double BURST_SECONDS = 0.01;

  private final int perSecond;
  private double remainingFrames;
  private long filledAt;

  FrameBudget(int perSecond, long now) {
    this.perSecond = perSecond;
    this.remainingFrames = perSecond * BURST_SECONDS;
    this.filledAt = now;
  }

  /** Whether a frame may be sent at {@code now}. */
  boolean isLeft(long now) {
    remainingFrames =
        Math.min(perSecond * BURST_SECONDS, remainingFrames + (now - filledAt) * 1e-9 * perSecond);
    filledAt = now;
    return remainingFrames >= 1;
  }

  /** Takes {@code frames} from the budget; it may go below zero, but not far. */
  void spend(int frames) {
    remainingFrames = Math.max(-perSecond * BURST_SECONDS, remainingFrames - frames);
  }
}
