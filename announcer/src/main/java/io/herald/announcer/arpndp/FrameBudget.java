package io.herald.announcer.arpndp;

/**
 * A token bucket that limits the number of frames per second. It holds the tokens of 10 ms, so at
 * 10,000 frames per second a burst has at most 100 frames.
 */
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

  /**
   * Refills the token bucket for the time up to {@code now}, and returns whether it has a token for
   * one more frame.
   */
  boolean hasToken(long now) {
    remainingFrames =
        Math.min(perSecond * BURST_SECONDS, remainingFrames + (now - filledAt) * 1e-9 * perSecond);
    filledAt = now;
    return remainingFrames >= 1;
  }

  /**
   * Removes one token for each of {@code frames} sent frames. The balance may become negative, but
   * by no more than the bucket's capacity.
   */
  void spend(int frames) {
    remainingFrames = Math.max(-perSecond * BURST_SECONDS, remainingFrames - frames);
  }
}
