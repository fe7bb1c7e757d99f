package io.herald.announcer.wire;

import java.util.function.LongConsumer;

/**
 * Detects a stall: a pause of this process that was so long that other nodes may have taken over
 * its addresses. The heartbeat thread calls {@link #beat} regularly, and the threads that send ARP
 * and NDP frames call {@link #check} before they do. Whichever thread runs first after the pause
 * therefore detects it, and the addresses are withdrawn before any such frame is sent. The guard is
 * inactive until the first call of {@code beat}.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
final class StallGuard {

  private final LongConsumer onStall;
  private volatile long maxStallNanos = Long.MAX_VALUE;
  private volatile long lastBeat;
  private volatile boolean beating;

  /**
   * Creates a guard against long pauses of this process.
   *
   * @param onStall called once for each such pause with its length in nanoseconds, on the thread
   *     that detected it; other threads that call {@link #check} meanwhile wait until it returns
   */
  StallGuard(LongConsumer onStall) {
    this.onStall = onStall;
  }

  /**
   * Sets the longest time between two calls of {@link #beat} that does not count as a stall of this
   * process.
   */
  void setMaxStall(long nanos) {
    maxStallNanos = nanos;
  }

  /**
   * Records that the heartbeat thread is running at {@code now}. If the previous call was too long
   * ago, the stall is reported first.
   */
  void beat(long now) {
    check(now);
    lastBeat = now;
    beating = true;
  }

  /**
   * Reports a stall of this process if the last call of {@link #beat} was too long ago. In that
   * case the method returns only after the stall callback has finished, even if another thread runs
   * it.
   */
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
