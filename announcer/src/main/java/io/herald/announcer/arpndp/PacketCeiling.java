package io.herald.announcer.arpndp;

import io.herald.announcer.neighbor.ProbeBudget;
import java.time.Duration;
import java.util.Arrays;

/**
 * Limits the rate of this speaker's unsolicited ARP and NDP packets: probes, gratuitous
 * announcements and their repeats. Switches with Dynamic ARP Inspection shut down a port that sends
 * more than 15 ARP packets a second.
 *
 * <p>If a limit is configured, it applies to all these packets. Repeats may use only half of it, so
 * that the other half is available for a takeover.
 *
 * <p>If none is configured, probes and first announcements are never delayed, so a thousand
 * addresses of a dead node are announced within a second or two. Repeats are still delayed to keep
 * the total within {@link #SOFT_LIMIT}, but only while at most {@link #FEW_ADDRESSES} addresses are
 * in their first series of announcements.
 *
 * <p>Not thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class PacketCeiling {

  /**
   * The largest takeover whose probes and first announcements fit within {@link #SOFT_LIMIT}
   * packets, at three packets for each address. A larger takeover exceeds that limit anyway, so its
   * repeats are not delayed.
   */
  static final int FEW_ADDRESSES = 3;

  /**
   * The packets per second that a small takeover may send if no limit is configured. Of the 15 ARP
   * packets a second that switches allow, five are set aside for probes of other nodes ({@link
   * ProbeBudget}) and one for the node's kernel, which leaves nine.
   */
  static final int SOFT_LIMIT = 14 - ProbeBudget.MAX_PER_SECOND;

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final boolean strict;
  private final int reserve;

  /** A ring buffer of the latest send times, with one entry for each packet allowed per second. */
  private final long[] sentAt;

  private int oldest;

  /**
   * Creates a rate limiter for {@code perSecond} packets a second. The value 0 means that no limit
   * is configured.
   */
  public PacketCeiling(int perSecond, long now) {
    strict = perSecond > 0;
    sentAt = new long[strict ? perSecond : SOFT_LIMIT];
    reserve = strict ? perSecond / 2 : 0;
    Arrays.fill(sentAt, now - SECOND);
  }

  /**
   * Returns the view of this rate limiter that {@link ProbeBudget} uses for probes of other nodes.
   * Those probes count against a configured limit. If none is configured, they are not counted
   * here, because {@code ProbeBudget} has a limit of its own.
   */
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

  /**
   * Returns the earliest time at which {@code packets} probes or first announcements may be sent.
   * That is always {@code now} if no limit is configured.
   */
  long firstAt(long now, int packets) {
    return strict ? expiry(Math.min(packets, sentAt.length) - 1, now) : now;
  }

  /**
   * Returns the earliest time at which a packet that is not urgent, such as a repeated
   * announcement, may be sent.
   *
   * @param moving the number of addresses that are in their first series of announcements, counted
   *     once for each interface
   */
  long repeatAt(long now, int moving) {
    return strict || moving <= FEW_ADDRESSES ? expiry(reserve, now) : now;
  }

  /**
   * Returns how many packets that are not urgent, such as unicast requests to clients, may be sent
   * at {@code now}.
   *
   * @param moving the number of addresses that are in their first series of announcements, counted
   *     once for each interface
   */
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

  /**
   * Returns the earliest time, {@code now} or later, at which {@code more + 1} packets can be sent
   * without exceeding the limit for one second.
   */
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
