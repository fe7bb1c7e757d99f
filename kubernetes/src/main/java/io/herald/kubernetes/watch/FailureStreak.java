package io.herald.kubernetes.watch;

import java.time.Duration;
import java.util.Optional;

/**
 * An uninterrupted series of failed attempts. Thread-safe; times are those of {@link
 * System#nanoTime}.
 */
final class FailureStreak {
  /**
   * How long the attempts must have failed before operators are told. A restart of the API server
   * takes less.
   */
  static final Duration REPORT_AFTER = Duration.ofMinutes(1);

  private Optional<String> reason = Optional.empty();
  private long since;

  synchronized void recordFailure(String why, long now) {
    since = reason.isPresent() ? since : now;
    reason = Optional.of(why);
  }

  synchronized void end() {
    reason = Optional.empty();
  }

  /**
   * Returns the reason of the latest failure, if the series has lasted for {@link #REPORT_AFTER}.
   */
  synchronized Optional<String> lasting(long now) {
    return reason.filter(unused -> now - since >= REPORT_AFTER.toNanos());
  }
}
