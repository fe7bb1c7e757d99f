package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Exponential backoff with jitter, so that clients do not all retry at once. Not thread-safe. */
public final class BackOff {

  private final Duration first;
  private final Duration longest;
  private final RandomGenerator random;
  private int failures;

  public BackOff(Duration first, Duration longest) {
    this(first, longest, new SplittableRandom());
  }

  BackOff(Duration first, Duration longest, RandomGenerator random) {
    this.first = first;
    this.longest = longest;
    this.random = random;
  }

  public Duration next() {
    long full = first.toNanos() << Math.min(failures, 30);
    boolean tooLong = full > longest.toNanos() || full < 0;
    if (!tooLong) {
      failures++;
    }
    long capped = tooLong ? longest.toNanos() : full;
    return Duration.ofNanos(capped / 2 + random.nextLong(capped / 2 + 1));
  }

  public void reset() {
    failures = 0;
  }
}
