package io.herald.runtime.threads;

/**
 * A token bucket, which limits the rate of some work and allows short bursts. It starts full. Times
 * are values of {@link System#nanoTime}. Not thread-safe.
 */
public final class TokenBucket {
  private final double perSecond;
  private final double capacity;
  private double tokens;
  private long filledAt;

  public TokenBucket(double perSecond, double capacity, long now) {
    this.perSecond = perSecond;
    this.capacity = capacity;
    this.tokens = capacity;
    this.filledAt = now;
  }

  /** Refills the bucket for the time up to {@code now}, and returns whether it has a token. */
  public boolean hasToken(long now) {
    tokens = Math.min(capacity, tokens + (now - filledAt) * 1e-9 * perSecond);
    filledAt = now;
    return tokens >= 1;
  }

  public boolean tryTake(long now) {
    boolean available = hasToken(now);
    if (available) {
      spend(1);
    }
    return available;
  }

  /**
   * Removes tokens for work that has already been done. The balance may become negative, but by no
   * more than the bucket's capacity.
   */
  public void spend(int count) {
    tokens = Math.max(-capacity, tokens - count);
  }

  /** Returns one token to the bucket. */
  public void refund() {
    tokens = Math.min(capacity, tokens + 1);
  }
}
