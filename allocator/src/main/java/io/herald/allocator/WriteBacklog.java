package io.herald.allocator;

import java.time.Duration;

/**
 * Delays allocation passes while many status writes are pending. Each completed write requests a
 * pass, and each pass causes work for every speaker and its BGP router. The delay costs nothing,
 * because the writes of a new pass would be queued behind the pending ones anyway. Not thread-safe.
 */
final class WriteBacklog {

  /**
   * Up to this many pending status writes do not delay an allocation pass, since a user may be
   * waiting for each of them.
   */
  private static final int THRESHOLD = 16;

  /**
   * How much each pending status write above the threshold delays the next allocation pass. This is
   * less than a write takes, so that the pass runs before the queue of writes is empty.
   */
  private static final Duration DELAY_PER_WRITE = Duration.ofMillis(3);

  /**
   * The longest delay of an allocation pass. The delay is limited because a pass also has to react
   * to changes of nodes and pods.
   */
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private int writes;

  void beginWrite() {
    writes++;
  }

  void finishWrite() {
    writes--;
  }

  /** Returns the delay before the next allocation pass, which is at least {@code minimum}. */
  Duration delay(Duration minimum) {
    long nanos = Math.min(MAX_DELAY.toNanos(), (writes - THRESHOLD) * DELAY_PER_WRITE.toNanos());
    return Duration.ofNanos(Math.max(minimum.toNanos(), nanos));
  }
}
