package io.herald.kubernetes.client;

import java.time.Duration;

/**
 * A time-limited permission to write to the API server. It is derived from the allocator's Lease,
 * so that an allocator stops writing before another one can acquire the Lease. Thread-safe.
 */
@FunctionalInterface
public interface Fence {

  /**
   * The value of {@link #left} when no Lease restricts the writes. It is longer than any request
   * takes.
   */
  Duration UNLIMITED = Duration.ofDays(1);

  /** Returns how much longer this process may write; zero or less means that it may not. */
  Duration left();
}
