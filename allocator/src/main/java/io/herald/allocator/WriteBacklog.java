package io.herald.allocator;

import java.time.Duration;

/**
 * Spaces passes out while many statuses wait to be written. Each written status asks for a pass,
 * and each pass makes work for every speaker and its router. New writes would wait behind the
 * others anyway. Not thread-safe.
 */
final class WriteBacklog {

  /** So many are no burst, and somebody waits for each. */
  private static final int FEW = 16;

  /** Less than a write takes, so that the pass comes before the backlog is gone. */
  private static final Duration EACH = Duration.ofMillis(3);

  /** A pass also follows nodes and pods. */
  private static final Duration LONGEST = Duration.ofSeconds(1);

  private int writes;

  void begun() {
    writes++;
  }

  void ended() {
    writes--;
  }

  /** How long the next pass waits, which would wait for {@code rest} without a backlog. */
  Duration lengthen(Duration rest) {
    long nanos = Math.min(LONGEST.toNanos(), (writes - FEW) * EACH.toNanos());
    return Duration.ofNanos(Math.max(rest.toNanos(), nanos));
  }
}
