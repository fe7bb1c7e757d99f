package io.herald.announcer.wire;

import java.util.function.LongConsumer;

/**
 * Notices that this process stood still (paused, starved, swapped, collecting garbage) for so long
 * that others may have taken over. One thread beats, and every thread checks for an overdue beat
 * before it sends anything, so the first one that wakes finds out. Off until the first beat.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
final class StallGuard {

  private final LongConsumer stalled;
  private volatile long maxStallNanos = Long.MAX_VALUE;
  private volatile long lastBeat;
  private volatile boolean beating;

  /**
   * Tells of each stall once.
   *
   * @param stalled called with the nanoseconds without a beat, on the thread that found out; other
   *     threads that check wait for it
   */
  StallGuard(LongConsumer stalled) {
    this.stalled = stalled;
  }

  /** Sets the longest time between two beats that is no stall. */
  void expect(long nanos) {
    maxStallNanos = nanos;
  }

  /** A sign of life. */
  void beat(long now) {
    check(now);
    lastBeat = now;
    beating = true;
  }

  /** Looks for a stall, and returns when it has been handled. */
  void check(long now) {
    if (beating && now - lastBeat > maxStallNanos) {
      tell(now);
    }
  }

  private synchronized void tell(long now) {
    long silence = now - lastBeat;
    if (silence > maxStallNanos) {
      stalled.accept(silence);
      lastBeat = now;
    }
  }
}
