package io.herald.kubernetes.pods;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The API server's clock: what it said last, and the time that has passed since. This machine's own
 * may be wrong, and may be put right or wrong at any moment; it counts only until the server has
 * answered. Thread-safe.
 */
final class ServerClock {
  private final InstantSource own;
  private final LongSupplier nanos;
  private volatile @Nullable Said said;

  private record Said(Instant time, long at) {}

  ServerClock() {
    this(InstantSource.system(), System::nanoTime);
  }

  /**
   * @param own this machine's clock
   * @param nanos as {@link System#nanoTime()}, which nobody sets
   */
  ServerClock(InstantSource own, LongSupplier nanos) {
    this.own = own;
    this.nanos = nanos;
  }

  /** The server has just said what time it is. */
  void set(Instant time) {
    said = new Said(time, nanos.getAsLong());
  }

  Instant now() {
    var last = said;
    return last == null
        ? own.instant()
        : last.time().plus(Duration.ofNanos(nanos.getAsLong() - last.at()));
  }
}
