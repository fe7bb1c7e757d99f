package io.herald.health.heartbeat;

/**
 * Measures the loss of one peer's hellos. Their sequence numbers are times, whose gaps a pause of
 * the sender explains just as well, so the lowest bits also count the hellos that were sent to each
 * peer. Not thread-safe.
 */
final class HeartbeatLoss {

  private static final int COUNTER_RANGE = 16;

  /** This takes 15 s at the default interval. */
  static final int WINDOW = 300;

  /** An earlier release does not count, so nearly all of its hellos seem to follow a gap. */
  private static final int MAX_PERCENT = 75;

  private long lastSent;
  private long sender;
  private long lastReceived;
  private int received;
  private int gaps;
  private int percent;

  /** Returns the sequence number for the next hello to the peer, which is at least {@code time}. */
  long nextSequence(long time) {
    long next = lastSent + 1;
    lastSent = next >= time ? next : time + Math.floorMod(next - time, COUNTER_RANGE);
    return lastSent;
  }

  /**
   * Counts a heartbeat. A run of lost ones counts once, so that one interruption does not look like
   * a bad link. Each process of the peer is measured separately, because the previous one may have
   * been of a release that does not count.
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

  /** Returns the loss in the last window, or 0 if it is unknown. */
  int percent() {
    return percent > MAX_PERCENT ? 0 : percent;
  }
}
