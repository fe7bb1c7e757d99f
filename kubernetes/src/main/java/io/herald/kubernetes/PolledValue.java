package io.herald.kubernetes;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A value that is read from the API server in the background, at most once a minute. Thread-safe.
 */
final class PolledValue<T> {

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private record Answer<T>(T value, long askedAt) {}

  private final Supplier<Optional<T>> read;
  private final Duration maxAge;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private long nextRead;
  private volatile Optional<Answer<T>> latest = Optional.empty();

  /**
   * Creates a value that has not been read yet.
   *
   * @param read blocks, and returns empty if it fails
   * @param maxAge how long an answer is valid while later reads fail
   */
  PolledValue(
      Supplier<Optional<T>> read, Duration maxAge, Executor executor, LongSupplier nanoTime) {
    this.read = read;
    this.maxAge = maxAge;
    this.executor = executor;
    this.nanoTime = nanoTime;
    nextRead = nanoTime.getAsLong();
  }

  /**
   * Returns the last answer if it is still valid. A read that is due is started, but not awaited.
   */
  synchronized Optional<T> get() {
    long now = nanoTime.getAsLong();
    if (now - nextRead >= 0) {
      nextRead = now + INTERVAL.toNanos();
      executor.execute(
          () -> read.get().ifPresent(value -> latest = Optional.of(new Answer<>(value, now))));
    }
    return latest.filter(answer -> now - answer.askedAt() < maxAge.toNanos()).map(Answer::value);
  }
}
