package io.herald.announcer.arpndp;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends the announcements of {@link AnnouncementSchedule}, one series for each address and
 * interface, and then refreshes the address periodically.
 *
 * <p>It handles thousands of addresses at once. First frames are sent before anything else, as fast
 * as the kernel accepts them. Repeats are rate-limited, and skipped if the next one is already due.
 * The more addresses are moving, the fewer clients get a unicast request for each.
 *
 * <p>Not thread-safe; the caller supplies the time.
 */
public final class GratuitousSender {

  private static final long MILLI = 1_000_000;
  private static final int MAX_CLIENTS = 32;
  private static final int MAX_TOTAL_CLIENTS = 2048;

  /** The minimum time between two defenses of an address (RFC 5227, 2.4). */
  private static final long DEFENCE_NANOS = Duration.ofSeconds(10).toNanos();

  /** This limit does not apply to first announcements. */
  private static final int REPEATS_PER_SECOND = 10_000;

  private record Key(IpAddress address, FramePort port) {}

  /** One address's announcements on one interface. */
  private static final class Series {
    final WireEntry entry;
    final FramePort port;
    final List<AnnouncementSchedule.Step> steps;
    final long start;
    int step;
    long due;
    boolean cancelled;
    @Nullable List<ClientCache.Client> unconfirmed;

    Series(WireEntry entry, FramePort port, long now) {
      this.entry = entry;
      this.port = port;
      this.steps = AnnouncementSchedule.steps(entry.address.family());
      this.start = now;
      this.due = now;
    }

    boolean isRefreshing() {
      return step >= steps.size();
    }
  }

  private final Map<Key, Series> series = new HashMap<>();
  private final Deque<Series> firstAnnouncements = new ArrayDeque<>();
  private final PriorityQueue<Series> repeats =
      new PriorityQueue<>(Comparator.comparingLong((Series s) -> s.due));
  private final Map<Key, Long> defences = new HashMap<>();
  private final SplittableRandom jitter = new SplittableRandom();
  private final long refreshNanos;
  private final FrameBudget budget;
  private final PacketCeiling ceiling;
  private int activeBursts;

  /** {@code refresh} is the mean refresh interval, or zero to disable refreshes. */
  public GratuitousSender(Duration refresh, PacketCeiling ceiling, long now) {
    this.ceiling = ceiling;
    refreshNanos = refresh.toNanos();
    budget = new FrameBudget(REPEATS_PER_SECOND, now);
  }

  /** Starts and ends an address's series to match {@code entry}, which is null if withdrawn. */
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
    if (entry == null) {
      defences.keySet().removeIf(key -> key.address.equals(address));
    }
  }

  /** Starts the series of an address again on each of these interfaces where it is announced. */
  public void restart(WireEntry entry, Collection<? extends FramePort> ports, long now) {
    ports.forEach(port -> cancel(new Key(entry.address, port)));
    sync(entry.address, entry, ports, now);
  }

  /** Ends every series on an interface that is gone. */
  public void forget(FramePort port) {
    for (Key key : List.copyOf(series.keySet())) {
      if (key.port == port) {
        cancel(key);
      }
    }
    defences.keySet().removeIf(key -> key.port == port);
  }

  private void start(Key key, WireEntry entry, long now) {
    Series started = new Series(entry, key.port, now);
    series.put(key, started);
    firstAnnouncements.add(started);
    activeBursts++;
  }

  private void cancel(Key key) {
    Series ended = series.remove(key);
    if (ended != null) {
      ended.cancelled = true;
      if (!ended.isRefreshing()) {
        activeBursts--;
      }
    }
  }

  /** Answers a conflict with one announcement, at most once per interval (RFC 5227, 2.4 c). */
  public void defend(WireEntry entry, FramePort port, long now) {
    Key key = new Key(entry.address, port);
    Long last = defences.get(key);
    if (series.containsKey(key) && (last == null || now - last >= DEFENCE_NANOS)) {
      defences.put(key, now);
      ceiling.sent(sendGratuitous(entry, port), now);
    }
  }

  /** Records that {@code client} has replied, so it knows the new owner. */
  public void acknowledged(WireEntry entry, FramePort port, IpAddress client) {
    Series running = series.get(new Key(entry.address, port));
    if (running != null && running.unconfirmed != null) {
      running.unconfirmed.removeIf(unconfirmed -> unconfirmed.address().equals(client));
    }
  }

  /** Sends what is due. Returns when to call again, or {@link Long#MAX_VALUE} if idle. */
  public long pump(long now) {
    while (!firstAnnouncements.isEmpty()) {
      if (!firstAnnouncements.element().cancelled && ceiling.firstAt(now, 1) > now) {
        return ceiling.firstAt(now, 1);
      }
      sendNext(firstAnnouncements.remove(), now);
    }
    while (!repeats.isEmpty()) {
      Series next = repeats.element();
      if (next.cancelled) {
        repeats.remove();
      } else if (next.due - now > 0) {
        return next.due;
      } else if (!budget.isLeft(now)) {
        return now + MILLI;
      } else if (ceiling.repeatAt(now, activeBursts) > now) {
        return ceiling.repeatAt(now, activeBursts);
      } else {
        repeats.remove();
        sendNext(next, now);
      }
    }
    return Long.MAX_VALUE;
  }

  private void sendNext(Series next, long now) {
    if (next.cancelled || next.entry.hasEnded()) {
      return;
    }
    boolean refreshing = next.isRefreshing();
    int frames = refreshing ? refresh(next) : send(next, now);
    budget.spend(frames);
    ceiling.sent(frames, now);
    if (!refreshing) {
      next.step = AnnouncementSchedule.after(next.steps, next.step, (now - next.start) / MILLI);
    }
    if (!next.isRefreshing()) {
      next.due = next.start + next.steps.get(next.step).atMillis() * MILLI;
    } else {
      next.due = now + (long) (refreshNanos * (0.75 + 0.5 * jitter.nextDouble()));
      if (!refreshing) {
        activeBursts--;
        next.unconfirmed = null;
        next.entry.asking = false;
      }
    }
    if (!next.isRefreshing() || refreshNanos > 0) {
      repeats.add(next);
    }
  }

  /**
   * Sends an announcement for the switches, and an ordinary request that finds a silent host with
   * the same address. A probe is not suitable: with IPv6 its reply goes to all hosts, and RFC 5227,
   * 2.1 forbids periodic probes.
   */
  private static int refresh(Series series) {
    conflictCheck(series.entry.address, series.port)
        .ifPresent(frame -> series.port.send(frame.encode()));
    return 1 + sendGratuitous(series.entry, series.port);
  }

  /** Builds a request for the address, unless the interface has no source address for it. */
  private static Optional<EthernetFrame> conflictCheck(IpAddress address, FramePort port) {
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
    int frames = 0;
    if (step.gratuitous()) {
      frames += sendGratuitous(series.entry, series.port);
    }
    if (step.reply() && series.entry.address.isIpv4()) {
      frames += sendCounted(series.entry, series.port, gratuitousReply(series));
    }
    if (step.clients()) {
      frames += askClients(series, ceiling.room(now, activeBursts) - frames);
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

  /** Sends unicast requests to at most {@code room} clients. The others wait for the next step. */
  private int askClients(Series series, int room) {
    List<ClientCache.Client> unconfirmed = series.unconfirmed;
    if (unconfirmed == null) {
      int limit = Math.max(1, Math.min(MAX_CLIENTS, MAX_TOTAL_CLIENTS / Math.max(1, activeBursts)));
      unconfirmed = new ArrayList<>(series.port.clients().clientsOf(series.entry.address, limit));
      series.unconfirmed = unconfirmed;
      if (!unconfirmed.isEmpty()) {
        series.entry.asking = true;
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
