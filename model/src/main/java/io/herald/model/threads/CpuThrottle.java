package io.herald.model.threads;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Throttles repeated work, such as allocation passes, to a fifth of a CPU core on average. A burst
 * allowance lets a single change and its follow-up work run at once, even while the JVM is cold.
 * Work beyond the allowance is followed by a pause four times as long.
 *
 * <p>Times are from {@link System#nanoTime}. Not thread-safe.
 */
public final class CpuThrottle {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final Duration CREDIT = Duration.ofMillis(500);

  /** The ratio of pause to work. */
  private static final int PAUSE_RATIO = 4;

  private long lastUpdate;

  /** The CPU time that has not yet been offset by pauses. */
  private long cpuDebt;

  public CpuThrottle(long now) {
    lastUpdate = now;
  }

  /** Records one pass, which used {@code cpu} nanoseconds of CPU time. */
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
