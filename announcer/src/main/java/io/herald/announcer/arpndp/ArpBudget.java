package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps one switch port within the 15 ARP packets a second that Dynamic ARP Inspection allows, as
 * long as the node announces at most {@link #FEW_ADDRESSES} addresses through that port.
 *
 * <p>Probes for addresses and announcements share {@link #OWN_LIMIT} packets. Repeats get only what
 * the first announcements are not going to need. Replies and probes of other nodes are never
 * delayed, but they are counted, so that the other packets make room for them.
 *
 * <p>A node with more addresses delays no probe and no first announcement, and while more addresses
 * are moving, it delays nothing at all.
 *
 * <p>Only {@link #transmitted} is thread-safe. Times are those of {@link System#nanoTime}.
 */
final class ArpBudget {

  /**
   * The most addresses with which the port stays within the limit. MetalLB, which sends two packets
   * for each address, exceeds the limit with one more too.
   */
  static final int FEW_ADDRESSES = 7;

  /**
   * The packets for probing and announcing addresses in one {@link #WINDOW}. A takeover of seven
   * addresses needs two probes and seven announcements. Five more packets are left for the probes
   * of other nodes, and one for the node's kernel.
   */
  static final int OWN_LIMIT = 9;

  /** The packets of all kinds in one {@link #WINDOW}, apart from one of the node's kernel. */
  private static final int TOTAL_LIMIT = 14;

  /** The number of first announcements in one {@link #WINDOW} that are never delayed. */
  private static final int PROMPT_ANNOUNCEMENTS = 3;

  /** One second, and a margin for packets that leave later than they were counted. */
  private static final long WINDOW = Duration.ofMillis(1100).toNanos();

  /** How long a packet is reserved for an announcement that is likely to follow. */
  private static final long RESERVATION = Duration.ofMillis(300).toNanos();

  /** An address on one of the interfaces that share the port. */
  record Use(IpAddress address, FramePort port) {}

  /** The times of the latest packets within the {@link #WINDOW}. Thread-safe. */
  private static final class Recent {
    private static final int CAPACITY = 64;
    private final Deque<Long> times = new ArrayDeque<>();

    synchronized void add(long now) {
      if (times.size() == CAPACITY) {
        times.remove();
      }
      times.add(now);
    }

    synchronized int count(long now) {
      while (!times.isEmpty() && now - times.element() >= WINDOW) {
        times.remove();
      }
      return times.size();
    }

    synchronized long nextExpiry(long now) {
      return (count(now) == 0 ? now : times.element()) + WINDOW;
    }
  }

  private final int few;
  private final Recent own = new Recent();
  private final Recent all = new Recent();
  private final Recent firstAnnouncements = new Recent();
  private final Set<Use> probed = new HashSet<>();

  /** The addresses that a probe has found free, oldest first, with the end of each reservation. */
  private final Map<Use, Long> foundFree = new LinkedHashMap<>();

  private int announced;

  /** The number of announced addresses that are in their first series of announcements. */
  private int moving;

  /** The time until which more addresses may be handed over to this node. */
  private long handOverUntil;

  private ArpBudget(int few, long now) {
    this.few = few;
    handOverUntil = now;
  }

  static ArpBudget limited(long now) {
    return new ArpBudget(FEW_ADDRESSES, now);
  }

  /** Returns a budget that delays nothing, because any number of addresses counts as many. */
  static ArpBudget unlimited(long now) {
    return new ArpBudget(-1, now);
  }

  // ---- Methods that record what the node does

  void probeStarted(Use use) {
    probed.add(use);
  }

  void probeEnded(Use use, boolean free, long now) {
    probed.remove(use);
    foundFree.remove(use);
    endReservations(now);
    if (free) {
      foundFree.put(use, now + RESERVATION);
    }
  }

  /**
   * Records that the node begins to announce an address. Without a preceding probe, this is a
   * planned move, whose other addresses arrive one by one and without notice.
   */
  void seriesStarted(Use use, long now) {
    announced++;
    moving++;
    if (foundFree.remove(use) == null) {
      handOverUntil = now + RESERVATION;
    }
  }

  /** Records that the first series of announcements of an address has ended or was cancelled. */
  void seriesEnded() {
    moving--;
  }

  void withdrawn() {
    announced--;
  }

  /** Counts probes for an address, or announcements. */
  void sent(int packets, long now) {
    for (int i = 0; i < packets; i++) {
      own.add(now);
    }
  }

  void sentFirstAnnouncement(long now) {
    firstAnnouncements.add(now);
  }

  /** Counts an ARP packet of any kind, including those that are passed to {@link #sent}. */
  void transmitted(long now) {
    all.add(now);
  }

  // ---- Methods that say when a packet may be sent

  /** Returns whether a probe that is not urgent may be sent. */
  boolean allowsProbe(long now) {
    return hasMany(now) || own.count(now) < TOTAL_LIMIT - PROMPT_ANNOUNCEMENTS;
  }

  boolean allowsFirstAnnouncement(long now) {
    return hasMany(now) || firstAnnouncements.count(now) < PROMPT_ANNOUNCEMENTS || unused(now) > 0;
  }

  /** Returns how many repeats, refreshes or requests to clients may be sent. */
  int room(long now) {
    int expected = expected(now);
    if (moving + expected > few) {
      return Integer.MAX_VALUE;
    }
    int reserved = handOverUntil - now > 0 ? Math.max(expected, few - announced) : expected;
    return Math.max(0, unused(now) - reserved);
  }

  /** Returns the next time at which a packet that had to wait may be allowed. */
  long nextChange(long now) {
    return Stream.concat(
            Stream.of(own, all, firstAnnouncements).map(recent -> recent.nextExpiry(now)),
            Stream.concat(foundFree.values().stream().limit(1), Stream.of(handOverUntil)))
        .filter(at -> at - now > 0)
        .min(Long::compare)
        .orElseThrow();
  }

  /**
   * Returns the number of packets that the limits still allow. If replies alone take the port to
   * the switch's limit, they are ignored. Busy clients would otherwise suppress the announcements
   * for ever.
   */
  private int unused(long now) {
    int used = own.count(now);
    int others = all.count(now) - used;
    return (others > TOTAL_LIMIT ? OWN_LIMIT : Math.min(OWN_LIMIT, TOTAL_LIMIT - others)) - used;
  }

  private boolean hasMany(long now) {
    return announced + expected(now) > few;
  }

  /** Returns the number of addresses that the node is probably about to announce. */
  private int expected(long now) {
    endReservations(now);
    return probed.size() + foundFree.size();
  }

  private void endReservations(long now) {
    Iterator<Long> oldestFirst = foundFree.values().iterator();
    while (oldestFirst.hasNext() && oldestFirst.next() - now <= 0) {
      oldestFirst.remove();
    }
  }
}
