package io.herald.announcer.wire;

import io.herald.announcer.neighbor.ProbeBudget;
import java.time.Duration;
import java.util.Arrays;

/**
 * Limits the ARP and Neighbor Discovery packets that go out unasked within any second: probes,
 * first announcements, repeats, refreshes. Switches with Dynamic ARP Inspection shut a port that
 * sends more than 15, which takes the node off the network.
 *
 * <p>If a ceiling is set, it holds for everything, and repeats leave half of it to a possible
 * takeover. Without one, packets that end an outage are never held back, so that a thousand
 * addresses of a dead node are announced within a second or two. But while at most {@link #FEW}
 * addresses are on the move, their repeats wait to keep the sum below {@link #SPARING}.
 *
 * <p>Not thread-safe; all times are of {@link System#nanoTime}.
 */
final class PacketCeiling {

  /** As many addresses can be probed for and announced without exceeding {@link #SPARING}. */
  static final int FEW = 3;

  /** With the {@link ProbeBudget} this leaves one of 15 packets to the kernel. */
  static final int SPARING = 14 - ProbeBudget.MAX_PER_SECOND;

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final boolean strict;
  private final int reserve;

  /** When the last packets were sent, as many as may go out in a second: a ring. */
  private final long[] sentAt;

  private int oldest;

  /**
   * @param perSecond the ceiling, 0 for none
   */
  PacketCeiling(int perSecond, long now) {
    strict = perSecond > 0;
    sentAt = new long[strict ? perSecond : SPARING];
    reserve = strict ? perSecond / 2 : 0;
    Arrays.fill(sentAt, now - SECOND);
  }

  /** Probes of other nodes have a budget of their own, and count here only if a ceiling is set. */
  ProbeBudget.Ceiling forNodeProbes() {
    return !strict
        ? ProbeBudget.UNLIMITED
        : new ProbeBudget.Ceiling() {
          @Override
          public long nextAt(long now) {
            return firstAt(now, 1);
          }

          @Override
          public void sent(long now) {
            PacketCeiling.this.sent(1, now);
          }
        };
  }

  /** When this many packets of probes or first announcements may be sent: {@code now} or later. */
  long firstAt(long now, int packets) {
    return strict ? expiry(Math.min(packets, sentAt.length) - 1, now) : now;
  }

  /**
   * When anything else may be sent.
   *
   * @param moving how many addresses are on the move
   */
  long repeatAt(long now, int moving) {
    return strict || moving <= FEW ? expiry(reserve, now) : now;
  }

  /** How many other packets may be sent now. */
  int room(long now, int moving) {
    if (!strict && moving > FEW) {
      return Integer.MAX_VALUE;
    }
    int room = 0;
    while (reserve + room < sentAt.length && expiry(reserve + room, now) == now) {
      room++;
    }
    return room;
  }

  /** When there is room for {@code more} besides the next one. */
  private long expiry(int more, long now) {
    long free = sentAt[(oldest + more) % sentAt.length] + SECOND;
    return free - now > 0 ? free : now;
  }

  void sent(int packets, long now) {
    for (int i = 0; i < Math.min(packets, sentAt.length); i++) {
      sentAt[oldest] = now;
      oldest = (oldest + 1) % sentAt.length;
    }
  }
}
