package io.herald.allocator;

import java.time.Duration;

/**
 * Delays passes while many status writes are pending. Each completed write triggers a pass, and
 * each pass causes work for every speaker and its router. New writes would be queued behind the
 * others anyway. Not thread-safe.
 */
final class WriteBacklog {

  /** Up to this many pending writes cause no delay, since a user may be waiting for each. */
  private static final int THRESHOLD = 16;

  /** Shorter than a write takes, so that the pass runs before the backlog is empty. */
  private static final Duration DELAY_PER_WRITE = Duration.ofMillis(3);

  /** The delay is limited because a pass also reacts to changes of nodes and pods. */
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private int writes;

  void beginWrite() {
    writes++;
  }

  void finishWrite() {
    writes--;
  }

  /** Returns the delay before the next pass, which is at least {@code minimum}. */
  Duration delay(Duration minimum) {
    long nanos = Math.min(MAX_DELAY.toNanos(), (writes - THRESHOLD) * DELAY_PER_WRITE.toNanos());
    return Duration.ofNanos(Math.max(minimum.toNanos(), nanos));
  }
}
