package io.herald.announcer.arpndp;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.standin.Port;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the rate of this speaker's unsolicited ARP and NDP packets: probes, gratuitous
 * announcements and their repeats. There are two limits, and a packet waits for both.
 *
 * <p>Each switch port has an {@link ArpBudget}, which applies only to ARP and to few addresses.
 * Interfaces with the same MAC address, such as VLANs, count as one port.
 *
 * <p>If a limit is configured, it applies to all these packets together, whatever the number of
 * addresses. Repeats may use only half of it, so that the other half is available for a takeover.
 *
 * <p>Only {@link #transmitted} is thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class PacketCeiling {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int ETHER_TYPE_OFFSET = 12;

  private final Map<MacAddress, ArpBudget> arpBudgets = new ConcurrentHashMap<>();
  private final ArpBudget ndpBudget;

  /**
   * A ring buffer of the latest send times, with one entry for each packet allowed per second. It
   * is empty if no limit is configured.
   */
  private final long[] sentAt;

  private int oldest;

  /**
   * Creates a rate limiter for {@code perSecond} packets a second. The value 0 means that no limit
   * is configured.
   */
  public PacketCeiling(int perSecond, long now) {
    ndpBudget = ArpBudget.unlimited(now);
    sentAt = new long[perSecond];
    Arrays.fill(sentAt, now - SECOND);
  }

  /** Returns the view of the configured limit that {@link ProbeBudget} uses. */
  public ProbeBudget.Ceiling forNodeProbes() {
    return new ProbeBudget.Ceiling() {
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

  /** Counts a frame of any kind that is sent on {@code port}, if it is an ARP packet. */
  public void transmitted(Port port, byte[] frame, long now) {
    int type = (frame[ETHER_TYPE_OFFSET] & 0xff) << 8 | (frame[ETHER_TYPE_OFFSET + 1] & 0xff);
    if (type == EthernetFrame.TYPE_ARP) {
      arpBudget(port, now).transmitted(now);
    }
  }

  /** Forgets the switch ports that none of these interfaces uses. */
  public void retain(Collection<Link> links) {
    arpBudgets.keySet().retainAll(links.stream().map(Link::mac).toList());
  }

  /** Returns the budget for the probes and announcements of {@code address} on {@code port}. */
  ArpBudget budget(IpAddress address, Port port, long now) {
    return address.isIpv4() ? arpBudget(port, now) : ndpBudget;
  }

  private ArpBudget arpBudget(Port port, long now) {
    return arpBudgets.computeIfAbsent(port.mac(), mac -> ArpBudget.limited(now));
  }

  /**
   * Returns the earliest time at which the configured limit allows {@code packets} probes or first
   * announcements.
   */
  long firstAt(long now, int packets) {
    return expiry(Math.min(packets, sentAt.length) - 1, now);
  }

  /**
   * Returns the earliest time at which the configured limit allows a packet that is not urgent,
   * such as a repeated announcement.
   */
  long repeatAt(long now) {
    return expiry(sentAt.length / 2, now);
  }

  /**
   * Returns how many packets that are not urgent, such as unicast requests to clients, the
   * configured limit allows at {@code now}.
   */
  int room(long now) {
    if (sentAt.length == 0) {
      return Integer.MAX_VALUE;
    }
    int reserve = sentAt.length / 2;
    int room = 0;
    while (reserve + room < sentAt.length && expiry(reserve + room, now) == now) {
      room++;
    }
    return room;
  }

  /**
   * Returns the earliest time, {@code now} or later, at which {@code more + 1} packets can be sent
   * without exceeding the configured limit for one second.
   */
  private long expiry(int more, long now) {
    if (sentAt.length == 0) {
      return now;
    }
    long free = sentAt[(oldest + more) % sentAt.length] + SECOND;
    return free - now > 0 ? free : now;
  }

  /** Counts packets against the configured limit. */
  void sent(int packets, long now) {
    for (int i = 0; i < Math.min(packets, sentAt.length); i++) {
      sentAt[oldest] = now;
      oldest = (oldest + 1) % sentAt.length;
    }
  }
}
