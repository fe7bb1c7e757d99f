package io.herald.health.heartbeat;

/**
 * Measures what share of one peer's heartbeats is lost, and numbers the heartbeats to that peer so
 * that it can do the same. Not thread-safe.
 *
 * <p>Sequence numbers are timestamps, so a gap between two of them could also mean that the sender
 * was paused. The lowest four bits of each number are therefore a counter of the heartbeats sent to
 * this peer, and a skipped count means a loss.
 */
final class HeartbeatLoss {

  private static final int COUNTER_RANGE = 16;

  /** The number of received heartbeats over which the share of lost ones is measured. */
  static final int WINDOW = 300;

  private long lastSent;
  private long sender;
  private long lastReceived;
  private int received;
  private int gaps;
  private int percent;

  /**
   * Returns the sequence number for the next heartbeat to the peer. It is at least {@code time}, in
   * microseconds, and its lowest four bits count up by one with each heartbeat.
   */
  long nextSequence(long time) {
    long next = lastSent + 1;
    lastSent = next >= time ? next : time + Math.floorMod(next - time, COUNTER_RANGE);
    return lastSent;
  }

  /**
   * Counts a heartbeat from the peer. A run of lost heartbeats before it counts as one loss, so
   * that a single interruption does not look like a bad link. The measurement starts again when the
   * peer restarts, because the new process counts from another value.
   */
  void received(long incarnation, long sequence) {
    if (incarnation != sender) {
      sender = incarnation;
      lastReceived = sequence - 1;
      received = 0;
      gaps = 0;
      percent = 0;
    }
    gaps += Math.floorMod(sequence - lastReceived, COUNTER_RANGE) == 1 ? 0 : 1;
    lastReceived = sequence;
    if (++received == WINDOW) {
      percent = 100 * gaps / WINDOW;
      received = 0;
      gaps = 0;
    }
  }

  /**
   * Returns the percentage of the peer's heartbeats that were lost in the last complete {@link
   * #WINDOW}, or 0 if that is unknown.
   */
  int percent() {
    return percent;
  }
}
