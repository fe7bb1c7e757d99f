package io.herald.runtime.threads;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Exponential backoff with jitter, so that clients do not all retry at once. Not thread-safe. */
public final class BackOff {

  private final Duration min;
  private final Duration max;
  private final RandomGenerator random;
  private int failures;

  public BackOff(Duration min, Duration max) {
    this(min, max, new SplittableRandom());
  }

  BackOff(Duration min, Duration max, RandomGenerator random) {
    this.min = min;
    this.max = max;
    this.random = random;
  }

  public Duration next() {
    long full = min.toNanos() << Math.min(failures, 30);
    boolean tooLong = full > max.toNanos() || full < 0;
    if (!tooLong) {
      failures++;
    }
    long capped = tooLong ? max.toNanos() : full;
    return Duration.ofNanos(capped / 2 + random.nextLong(capped / 2 + 1));
  }

  public void reset() {
    failures = 0;
  }
}
