package io.herald.datapath.pods.silence;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how long a pod of one Service port must have been unresponsive before it is excluded from
 * new connections. There is no delay unless the port's pods have recovered repeatedly. That pattern
 * indicates overload, in which excluding one pod would only overload the next. Not thread-safe;
 * times are those of {@link System#nanoTime}.
 */
final class SkipDelay {
  /** How long a recovery counts toward the delay. */
  private static final Duration MEMORY = Duration.ofMinutes(1);

  /** The delay that each recovery after the first one adds. */
  private static final Duration STEP = Duration.ofSeconds(5);

  private static final Duration MAX_DELAY = Duration.ofSeconds(30);

  /**
   * Pods that answer again within this time of the first one count as one recovery, as after the
   * repair of a tunnel.
   */
  private static final Duration SAME_RECOVERY = Duration.ofSeconds(5);

  private final Deque<Long> recoveries = new ArrayDeque<>();

  /** Records that an unresponsive pod answers again. */
  void recordRecovery(long silentSince, long now) {
    if (recoveries.isEmpty()
        || now - recoveries.getLast() >= SAME_RECOVERY.toNanos()
        || silentSince - recoveries.getLast() > 0) {
      recoveries.addLast(now);
    }
  }

  boolean hasPassed(long silentSince, long now) {
    return now - silentSince
        >= Math.min((recentRecoveries(now) - 1) * STEP.toNanos(), MAX_DELAY.toNanos());
  }

  int recentRecoveries(long now) {
    recoveries.removeIf(at -> now - at >= MEMORY.toNanos());
    return recoveries.size();
  }
}
