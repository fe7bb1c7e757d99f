package io.herald.kubernetes.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the API server's time from its last response and the time elapsed since. The local
 * clock may be wrong or may jump, so it is used only until the first response. Thread-safe.
 */
public final class ServerClock {
  private final InstantSource localClock;
  private final LongSupplier nanos;
  private volatile @Nullable Sample sample;

  private record Sample(Instant time, long at) {}

  public ServerClock() {
    this(InstantSource.system(), System::nanoTime);
  }

  /**
   * Creates a clock that has no time from the server yet.
   *
   * @param nanos a monotonic clock, such as {@link System#nanoTime()}
   */
  ServerClock(InstantSource localClock, LongSupplier nanos) {
    this.localClock = localClock;
    this.nanos = nanos;
  }

  /** Records the time that the server has just reported. */
  public void set(Instant time) {
    sample = new Sample(time, nanos.getAsLong());
  }

  public Instant now() {
    var last = sample;
    return last == null
        ? localClock.instant()
        : last.time().plus(Duration.ofNanos(nanos.getAsLong() - last.at()));
  }
}
