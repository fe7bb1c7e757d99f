package io.herald.allocator;

import java.time.Duration;

/**
 * Decides which periodic allocation passes an idle allocator skips. A pass decides everything again
 * for all Services, although it finds nothing new once all grace periods have ended. Times are
 * values of {@link System#nanoTime}. Not thread-safe.
 */
final class IdlePasses {

  /**
   * How long the allocator's inputs must stay unchanged before it counts as idle and may skip
   * periodic passes. This is longer than any grace period that a pass has to end.
   */
  static final Duration IDLE_AFTER = Duration.ofSeconds(150);

  static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /**
   * An idle allocator waits this many times the CPU time of its last allocation pass before it runs
   * the next periodic one. In a small cluster, passes are so short that none is skipped.
   */
  private static final int PAUSE_RATIO = 500;

  private long activeAt;
  private long nextPassAt;

  IdlePasses(long now) {
    activeAt = now;
    nextPassAt = now;
  }

  /**
   * Records that the allocator is not idle, because an input has changed or it waits for something
   * to expire. No periodic pass is then skipped for {@link #IDLE_AFTER}.
   */
  void recordActivity(long now) {
    activeAt = now;
  }

  /** Records a periodic pass that has used {@code cpu} nanoseconds of CPU time. */
  void recordPass(long cpu, long now) {
    nextPassAt = now + Math.min(cpu * PAUSE_RATIO, MAX_PAUSE.toNanos());
  }

  boolean skips(long now) {
    return now - activeAt >= IDLE_AFTER.toNanos() && now - nextPassAt < 0;
  }
}
