package io.herald.runtime.threads;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A series of delays that double from a minimum up to a maximum. Not thread-safe. */
public final class BackOff {

  private final Duration min;
  private final Duration max;
  private final UnaryOperator<Duration> jitter;
  private Duration delay;

  private BackOff(Duration min, Duration max, UnaryOperator<Duration> jitter) {
    this.min = min;
    this.max = max;
    this.jitter = jitter;
    delay = min;
  }

  public static BackOff exact(Duration min, Duration max) {
    return new BackOff(min, max, UnaryOperator.identity());
  }

  /** Shortens each delay at random by up to half, so that clients do not all retry at once. */
  public static BackOff withJitter(Duration min, Duration max) {
    return withJitter(min, max, new SplittableRandom());
  }

  static BackOff withJitter(Duration min, Duration max, RandomGenerator random) {
    return new BackOff(min, max, full -> full.minusNanos(random.nextLong(full.toNanos() / 2 + 1)));
  }

  public Duration next() {
    Duration full = delay.compareTo(max) < 0 ? delay : max;
    delay = full.multipliedBy(2);
    return jitter.apply(full);
  }

  /** Starts the series again at the minimum. */
  public void reset() {
    delay = min;
  }
}
