package io.herald.kubernetes.client;

import io.herald.runtime.threads.CpuThrottle;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits informational writes, such as thousands of events and status objects. After a short
 * burst, each request is followed by a pause of four times its latency. So these writes use at most
 * a fifth of one connection, and slow down when the server is busy. Not thread-safe.
 */
public final class PacedRequests {

  private final CpuThrottle pace = new CpuThrottle(System.nanoTime());

  /**
   * Waits until the rate limit allows the next request. Returns the current {@link
   * System#nanoTime}, which the caller passes to {@link #answered} when that request has ended.
   */
  public long next() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(pace.requiredPause(System.nanoTime()).toNanos());
    return System.nanoTime();
  }

  public void answered(long begun) {
    long now = System.nanoTime();
    pace.recordPass(begun, now - begun, now);
  }
}
