package io.herald.runtime.threads;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Limits repeated work, such as the allocator's passes over all Services, to a fifth of a CPU core
 * on average. A burst allowance ({@link #CREDIT}) lets a single change and its follow-up work run
 * without a pause, even while the JVM is cold. Work beyond that allowance requires a pause that is
 * {@link #PAUSE_RATIO} times as long as the work.
 *
 * <p>Times are values of {@link System#nanoTime}. Not thread-safe.
 */
public final class CpuThrottle {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final Duration CREDIT = Duration.ofMillis(500);

  /**
   * The length of the pause that offsets one unit of CPU time. A ratio of 4 limits the work to a
   * fifth of a core.
   */
  private static final int PAUSE_RATIO = 4;

  private long lastUpdate;

  /** The CPU time, in nanoseconds, that the work has used and that pauses have not offset yet. */
  private long cpuDebt;

  public CpuThrottle(long now) {
    lastUpdate = now;
  }

  /**
   * Records one run of the throttled work, which lasted from {@code startedAt} until {@code now}
   * and used {@code cpu} nanoseconds of CPU time.
   */
  public void recordPass(long startedAt, long cpu, long now) {
    payBack(startedAt);
    cpuDebt += cpu;
    lastUpdate = now;
  }

  public Duration requiredPause(long now) {
    payBack(now);
    return Duration.ofNanos(Math.max(0, cpuDebt - CREDIT.toNanos()) * PAUSE_RATIO);
  }

  /** Returns the CPU time that the calling thread has used, in nanoseconds. */
  public static long cpuTime() {
    return THREADS.getCurrentThreadCpuTime();
  }

  private void payBack(long now) {
    cpuDebt = Math.max(0, cpuDebt - Math.max(0, now - lastUpdate) / PAUSE_RATIO);
    lastUpdate = now;
  }
}
