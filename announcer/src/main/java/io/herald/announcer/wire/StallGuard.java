package io.herald.announcer.wire;

import java.util.function.LongConsumer;

/**
 * Detects that this process was paused for so long that other nodes may have taken over. One thread
 * sends heartbeats, and every thread checks for an overdue one before it sends a frame, so the
 * first thread to wake up notices. The guard is inactive until the first heartbeat.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
final class StallGuard {

  private final LongConsumer onStall;
  private volatile long maxStallNanos = Long.MAX_VALUE;
  private volatile long lastBeat;
  private volatile boolean beating;

  /**
   * Creates a guard.
   *
   * @param onStall called once per stall with its length in nanoseconds, on the thread that noticed
   *     it; other threads that check wait for the call
   */
  StallGuard(LongConsumer onStall) {
    this.onStall = onStall;
  }

  /** Sets the longest time between two heartbeats that is not a stall. */
  void expect(long nanos) {
    maxStallNanos = nanos;
  }

  /** Records a heartbeat. */
  void beat(long now) {
    check(now);
    lastBeat = now;
    beating = true;
  }

  /** Checks for a stall, and returns only after it has been handled. */
  void check(long now) {
    if (beating && now - lastBeat > maxStallNanos) {
      report(now);
    }
  }

  private synchronized void report(long now) {
    long silence = now - lastBeat;
    if (silence > maxStallNanos) {
      onStall.accept(silence);
      lastBeat = now;
    }
  }
}
