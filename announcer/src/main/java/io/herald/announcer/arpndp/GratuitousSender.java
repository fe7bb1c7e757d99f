package io.herald.announcer.arpndp;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import io.herald.runtime.threads.TokenBucket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends the gratuitous announcements of this node's addresses. For each address and interface it
 * sends the series of frames that {@link AnnouncementSchedule} defines, and afterwards repeats the
 * announcement periodically, which is called a refresh.
 *
 * <p>The sender handles thousands of addresses at once. The first frame of every address is sent
 * before any repeat, and as fast as the kernel accepts it unless {@link PacketCeiling} delays it.
 * Repeats are rate-limited, and a repeat is skipped if the following one is already due. The more
 * addresses are being announced at once, the fewer clients of each get a unicast request.
 *
 * <p>Not thread-safe. The caller supplies the time, as a value of {@link System#nanoTime}.
 */
public final class GratuitousSender {

  private static final long MILLI = 1_000_000;
  private static final int MAX_CLIENTS = 32;
  private static final int MAX_TOTAL_CLIENTS = 2048;

  /**
   * The number of refreshes that only ask for an address after another host has used it. Each reply
   * starts the count again, and one of them may be lost.
   */
  private static final int QUIET_REFRESHES = 2;

  /**
   * The limit for the frames per second of all addresses together. The first announcement of an
   * address is never delayed by this limit.
   */
  private static final int REPEATS_PER_SECOND = 10_000;

  /** The time that a client gets to reply before it is asked again. */
  private static final long REPLY_TIME = 50 * MILLI;

  private record Key(IpAddress address, FramePort port) {}

  /** The progress of one address through the {@link AnnouncementSchedule} on one interface. */
  private static final class Series {
    final WireEntry entry;
    final FramePort port;
    final ArpBudget arpBudget;
    final List<AnnouncementSchedule.Step> steps;
    final long start;
    int step;
    long due;
    long askedAt;
    boolean cancelled;

    /** How many more refreshes announce nothing, because another host uses the address. */
    int quietRefreshes;

    @Nullable List<ClientCache.Client> unconfirmed;

    Series(WireEntry entry, FramePort port, ArpBudget arpBudget, long now) {
      this.entry = entry;
      this.arpBudget = arpBudget;
      this.port = port;
      this.steps = AnnouncementSchedule.steps(entry.address.family());
      this.start = now;
      this.due = now;
    }

    boolean isRefreshing() {
      return step >= steps.size();
    }

    /** Returns the number of frames that the next step needs, with a request to one client. */
    int neededFrames() {
      if (isRefreshing()) {
        return 2;
      }
      AnnouncementSchedule.Step next = steps.get(step);
      boolean asks = next.clients() && unconfirmed != null && !unconfirmed.isEmpty();
      return (next.gratuitous() ? 1 : 0) + (next.reply() ? 1 : 0) + (asks ? 1 : 0);
    }
  }

  private final Map<Key, Series> series = new HashMap<>();
  private final Deque<Series> firstAnnouncements = new ArrayDeque<>();

  /** One queue for each budget, so that a port that has to wait does not hold up the others. */
  private final Map<ArpBudget, PriorityQueue<Series>> repeats = new HashMap<>();

  private final SplittableRandom jitter = new SplittableRandom();
  private final long refreshNanos;
  private final TokenBucket budget;
  private final PacketCeiling ceiling;
  private int activeBursts;

  /**
   * Creates a sender.
   *
   * @param refresh the mean interval at which an address is announced again after its first series
   *     of announcements, or zero for never
   */
  public GratuitousSender(Duration refresh, PacketCeiling ceiling, long now) {
    this.ceiling = ceiling;
    refreshNanos = refresh.toNanos();
    // The token bucket that limits repeated announcements holds only 10 ms worth of frames, which
    // keeps bursts short.
    budget = new TokenBucket(REPEATS_PER_SECOND, REPEATS_PER_SECOND * 0.01, now);
  }

  /**
   * Starts the announcements of {@code address} on each of these interfaces that should announce it
   * and does not yet, and cancels them on those that should not.
   *
   * @param entry the address's current state, or null if this node no longer answers for it
   */
  public void sync(
      IpAddress address,
      @Nullable WireEntry entry,
      Collection<? extends FramePort> ports,
      long now) {
    for (FramePort port : ports) {
      Key key = new Key(address, port);
      Series running = series.get(key);
      boolean wanted =
          entry != null
              && entry.sendsGratuitous()
              && entry.isOn(port)
              && port.isReadyFor(address)
              && !port.yieldsTo(entry);
      if (running != null && (!wanted || running.entry != entry)) {
        cancel(key);
        running = null;
      }
      if (wanted && running == null) {
        start(key, entry, now);
      }
    }
  }

  /**
   * Starts the announcement schedule of an address from the beginning, on each of these interfaces
   * that should announce it.
   */
  public void restart(WireEntry entry, Collection<? extends FramePort> ports, long now) {
    ports.forEach(port -> cancel(new Key(entry.address, port)));
    sync(entry.address, entry, ports, now);
  }

  /**
   * Cancels the announcements of all addresses on an interface that was closed or has to start
   * over.
   */
  public void forget(FramePort port) {
    for (Key key : List.copyOf(series.keySet())) {
      if (key.port == port) {
        cancel(key);
      }
    }
  }

  private void start(Key key, WireEntry entry, long now) {
    Series started = new Series(entry, key.port, ceiling.budget(key.address, key.port, now), now);
    started.arpBudget.seriesStarted(new ArpBudget.Use(key.address, key.port), now);
    series.put(key, started);
    firstAnnouncements.add(started);
    activeBursts++;
  }

  private void cancel(Key key) {
    Series ended = series.remove(key);
    if (ended != null) {
      ended.cancelled = true;
      ended.arpBudget.withdrawn();
      if (!ended.isRefreshing()) {
        activeBursts--;
        ended.arpBudget.seriesEnded();
      }
    }
  }

  /**
   * Defends an address with one gratuitous announcement when a conflict begins, and stops
   * announcing it while the conflict lasts. The other host may be the cluster to which the address
   * is moving, so clients that have followed it stay there. Nothing is sent if this node does not
   * announce the address on {@code port}.
   */
  public void defend(WireEntry entry, FramePort port, long now) {
    Series running = series.get(new Key(entry.address, port));
    if (running != null) {
      if (running.quietRefreshes == 0) {
        count(running, sendGratuitous(entry, port), now);
      }
      running.quietRefreshes = QUIET_REFRESHES;
    }
  }

  /**
   * Returns whether this node announces the address on {@code port}, and another host uses it too.
   */
  public boolean isInConflict(IpAddress address, FramePort port) {
    Series running = series.get(new Key(address, port));
    return running != null && running.quietRefreshes > 0;
  }

  /**
   * Records that {@code client} has replied to a unicast request from the address. Its cache
   * therefore points to this node, and it gets no further requests.
   */
  public void acknowledged(WireEntry entry, FramePort port, IpAddress client) {
    Series running = series.get(new Key(entry.address, port));
    if (running != null && running.unconfirmed != null) {
      running.unconfirmed.removeIf(unconfirmed -> unconfirmed.address().equals(client));
    }
  }

  /**
   * Sends the announcements that are due. Returns the time at which to call this method again, or
   * {@link Long#MAX_VALUE} if none is scheduled.
   */
  public long pump(long now) {
    long wakeAt = Long.MAX_VALUE;
    for (Iterator<Series> waiting = firstAnnouncements.iterator(); waiting.hasNext(); ) {
      Series first = waiting.next();
      if (first.cancelled) {
        waiting.remove();
      } else if (ceiling.firstAt(now, 1) > now) {
        return ceiling.firstAt(now, 1);
      } else if (first.arpBudget.allowsFirstAnnouncement(now)) {
        waiting.remove();
        first.arpBudget.sentFirstAnnouncement(now);
        sendNext(first, now);
      } else {
        wakeAt = Math.min(wakeAt, first.arpBudget.nextChange(now));
      }
    }
    return Math.min(wakeAt, sendRepeats(now));
  }

  /** Sends the repeats that are due, oldest first, and returns the time of the next one. */
  private long sendRepeats(long now) {
    while (true) {
      repeats.values().removeIf(GratuitousSender::isExhausted);
      long wakeAt = Long.MAX_VALUE;
      PriorityQueue<Series> oldest = null;
      for (PriorityQueue<Series> queue : repeats.values()) {
        Series head = queue.element();
        if (head.due - now > 0) {
          wakeAt = Math.min(wakeAt, head.due);
        } else if (head.arpBudget.room(now) < head.neededFrames()) {
          wakeAt = Math.min(wakeAt, head.arpBudget.nextChange(now));
        } else if (oldest == null || head.due - oldest.element().due < 0) {
          oldest = queue;
        }
      }
      if (oldest == null) {
        return wakeAt;
      } else if (!budget.hasToken(now)) {
        return now + MILLI;
      } else if (ceiling.repeatAt(now) > now) {
        return ceiling.repeatAt(now);
      }
      sendNext(oldest.remove(), now);
    }
  }

  /** Removes the cancelled series from the head of a queue, and returns whether it is empty. */
  private static boolean isExhausted(PriorityQueue<Series> queue) {
    while (!queue.isEmpty() && queue.element().cancelled) {
      queue.remove();
    }
    return queue.isEmpty();
  }

  private void count(Series of, int frames, long now) {
    ceiling.sent(frames, now);
    of.arpBudget.sent(frames, now);
  }

  private void sendNext(Series next, long now) {
    if (next.cancelled || next.entry.isWithdrawn()) {
      return;
    }
    boolean refreshing = next.isRefreshing();
    int frames = refreshing ? refresh(next) : send(next, now);
    budget.spend(frames);
    count(next, frames, now);
    if (!refreshing) {
      next.step = AnnouncementSchedule.after(next.steps, next.step, (now - next.start) / MILLI);
    }
    if (!next.isRefreshing()) {
      AnnouncementSchedule.Step step = next.steps.get(next.step);
      next.due = next.start + step.atMillis() * MILLI;
      // Steps that were delayed would otherwise ask a client again before it could reply.
      if (step.clients() && next.unconfirmed != null && !next.unconfirmed.isEmpty()) {
        next.due = Math.max(next.due, next.askedAt + REPLY_TIME);
      }
    } else {
      next.due = now + (long) (refreshNanos * (0.75 + 0.5 * jitter.nextDouble()));
      if (!refreshing) {
        activeBursts--;
        next.arpBudget.seriesEnded();
        next.unconfirmed = null;
        next.entry.awaitsClientReplies = false;
      }
    }
    if (!next.isRefreshing() || refreshNanos > 0) {
      repeats
          .computeIfAbsent(
              next.arpBudget, unused -> new PriorityQueue<>(Comparator.comparingLong(s -> s.due)))
          .add(next);
    }
  }

  /**
   * Sends the periodic refresh of an address, and returns the number of frames to count for it. A
   * gratuitous announcement keeps the switches' MAC tables current, and an ordinary request for the
   * address makes any other host that uses it reply. A probe would not be suitable for that: with
   * IPv6 its reply goes to all hosts, and RFC 5227, 2.1 forbids periodic probes.
   */
  private static int refresh(Series series) {
    conflictCheck(series.entry.address, series.port)
        .ifPresent(frame -> series.port.send(frame.encode()));
    if (series.quietRefreshes > 0) {
      series.quietRefreshes--;
      return 1;
    }
    return 1 + sendGratuitous(series.entry, series.port);
  }

  /**
   * Builds an ordinary request for {@code address} from the interface's own address, which any
   * conflicting host answers. The result is empty if the interface has no IPv4 address or, for
   * IPv6, no link-local address.
   */
  static Optional<EthernetFrame> conflictCheck(IpAddress address, FramePort port) {
    return port.link().subnets().stream()
        .map(Cidr::address)
        .filter(own -> address.isIpv4() ? own.isIpv4() : own.isLinkLocal())
        .findFirst()
        .map(
            own ->
                address.isIpv4()
                    ? ArpPacket.request(port.mac(), own, address)
                    : NeighborSolicitation.request(port.mac(), own, address));
  }

  private int send(Series series, long now) {
    AnnouncementSchedule.Step step = series.steps.get(series.step);
    int room = Math.min(ceiling.room(now), series.arpBudget.room(now));
    int frames = 0;
    if (step.gratuitous()) {
      frames += sendGratuitous(series.entry, series.port);
    }
    if (step.reply() && series.entry.address.isIpv4()) {
      frames += sendCounted(series.entry, series.port, gratuitousReply(series));
    }
    if (step.clients()) {
      frames += askClients(series, room - frames);
      series.askedAt = now;
    }
    return frames;
  }

  private static EthernetFrame gratuitousReply(Series series) {
    return ArpPacket.gratuitousReply(series.port.mac(), series.entry.address);
  }

  private static int sendGratuitous(WireEntry entry, FramePort port) {
    IpAddress address = entry.address;
    return sendCounted(
        entry,
        port,
        address.isIpv4()
            ? ArpPacket.gratuitousRequest(port.mac(), address)
            : NeighborAdvertisement.unsolicited(
                port.mac(), port.advertisementSource(address), address));
  }

  private static int sendCounted(WireEntry entry, FramePort port, EthernetFrame frame) {
    if (port.send(frame.encode())) {
      entry.gratuitousSent.increment();
    }
    return 1;
  }

  /**
   * Sends a unicast request from the announced address to at most {@code room} known clients that
   * have not replied yet, which updates their caches. Returns the number of requests. The remaining
   * clients wait for a later step of the schedule.
   */
  private int askClients(Series series, int room) {
    List<ClientCache.Client> unconfirmed = series.unconfirmed;
    if (unconfirmed == null) {
      int limit = Math.max(1, Math.min(MAX_CLIENTS, MAX_TOTAL_CLIENTS / Math.max(1, activeBursts)));
      unconfirmed = new ArrayList<>(series.port.clients().clientsOf(series.entry.address, limit));
      series.unconfirmed = unconfirmed;
      if (!unconfirmed.isEmpty()) {
        series.entry.awaitsClientReplies = true;
      }
    }
    int asked = Math.max(0, Math.min(room, unconfirmed.size()));
    for (ClientCache.Client client : unconfirmed.subList(0, asked)) {
      if (series.port.send(request(series, client).encode())) {
        series.entry.clientUpdatesSent.increment();
      }
    }
    return asked;
  }

  private static EthernetFrame request(Series series, ClientCache.Client client) {
    IpAddress address = series.entry.address;
    MacAddress mac = series.port.mac();
    return address.isIpv4()
        ? ArpPacket.unicastRequest(mac, address, client.mac(), client.address())
        : NeighborSolicitation.unicastRequest(mac, address, client.mac(), client.address());
  }
}
