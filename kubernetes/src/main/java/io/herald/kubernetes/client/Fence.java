package io.herald.kubernetes.client;

import java.time.Duration;

/** A time-limited permission to write. Thread-safe. */
@FunctionalInterface
public interface Fence {

  /** This is longer than any request takes. */
  Duration UNLIMITED = Duration.ofDays(1);

  /** Returns how much longer this process may write; zero or less means that it may not. */
  Duration left();
}
