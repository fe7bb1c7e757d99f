package io.herald.announcer.arpndp;

import io.herald.announcer.neighbor.ProbeBudget;
import java.time.Duration;
import java.util.Arrays;

/**
 * Limits the unsolicited ARP and Neighbor Discovery packets per second: probes, announcements and
 * refreshes. Switches with Dynamic ARP Inspection shut down a port that sends more than 15.
 *
 * <p>A configured ceiling applies to all packets, and repeats leave half of it for a possible
 * takeover. Without one, packets that end an outage are never delayed, so a thousand addresses of a
 * dead node are announced within a second or two. But while at most {@link #FEW_ADDRESSES}
 * addresses are moving, their repeats wait to keep the total below {@link #SOFT_LIMIT}.
 *
 * <p>Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class PacketCeiling {

  /** This many addresses can be probed and announced within {@link #SOFT_LIMIT}. */
  static final int FEW_ADDRESSES = 3;

  /** With the {@link ProbeBudget} this leaves one of 15 packets to the kernel. */
  static final int SOFT_LIMIT = 14 - ProbeBudget.MAX_PER_SECOND;

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final boolean strict;
  private final int reserve;

  /** A ring buffer of the latest send times, with one entry for each packet allowed per second. */
  private final long[] sentAt;

  private int oldest;

  /** {@code perSecond} is the configured ceiling, or 0 for none. */
  public PacketCeiling(int perSecond, long now) {
    strict = perSecond > 0;
    sentAt = new long[strict ? perSecond : SOFT_LIMIT];
    reserve = strict ? perSecond / 2 : 0;
    Arrays.fill(sentAt, now - SECOND);
  }

  /** Probes of other nodes have a budget of their own, and count here only if a ceiling is set. */
  public ProbeBudget.Ceiling forNodeProbes() {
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

  /** Returns the earliest time for this many probes or first announcements. */
  long firstAt(long now, int packets) {
    return strict ? expiry(Math.min(packets, sentAt.length) - 1, now) : now;
  }

  /** Returns the earliest time for any other packet while {@code moving} addresses are moving. */
  long repeatAt(long now, int moving) {
    return strict || moving <= FEW_ADDRESSES ? expiry(reserve, now) : now;
  }

  /** How many other packets may be sent now. */
  int room(long now, int moving) {
    if (!strict && moving > FEW_ADDRESSES) {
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
