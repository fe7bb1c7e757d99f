package io.herald.dynamicpools.dhcp;

import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One speaker's part in keeping the leases. Every speaker times every lease, so any of them can
 * make the next attempt. Times are monotonic milliseconds. Not thread-safe.
 */
public final class DhcpClient {
  /** An attempt without an answer takes 16 s, and must not delay the other leases. */
  private static final int MAX_EXCHANGES = 64;

  private static final long BETWEEN_EXCHANGES = 250;

  /** Until the others have reported a new subnet, each speaker believes that it is alone there. */
  private static final long REPORT_DELAY = 1_500;

  /** After a partition, an outdated list of leases can be replicated for a few seconds. */
  private static final long RELEASE_DELAY = 15_000;

  /** How long after a failed attempt only the lease's own server counts. */
  private static final long SERVER_TIMEOUT = 90_000;

  /** A host that goes on using an address causes one renewal in this time. */
  private static final long CONFLICT_INTERVAL = 10_000;

  /** Common servers withhold a declined address for this long. */
  private static final long DECLINE_TIME = 3_600_000;

  /** The client's surroundings. */
  public interface Network {
    /** Returns the nodes with a live speaker on the subnet. */
    NavigableSet<String> speakersOn(Cidr subnet);

    /** Sends a request, and returns the reason if that is impossible. */
    Optional<String> send(Cidr subnet, DhcpRequest request);

    /** Looks for a host with the address. The result is passed to {@link #onProbe}. */
    void probe(Cidr subnet, IpAddress address);

    /** Whether any node is meant to announce the address. */
    boolean isPlanned(IpAddress address);

    /** Whether one of this node's interfaces has the address. */
    boolean isLocal(IpAddress address);
  }

  /** A lease with the name of its pool. */
  public record Known(String pool, DhcpLease lease) {}

  private record Declined(IpAddress address, long at) {}

  private final class Entry implements DhcpExchange.Port {
    DhcpPool pool;
    DhcpLease lease;
    long due;
    long nextEarlyRenewal = Long.MIN_VALUE;

    /** Since when attempts have failed without a word from the lease's server. */
    long silentSince;

    boolean wanted = true;
    Optional<DhcpExchange> exchange = Optional.empty();

    /** A lease of unknown age is due at once, so that nothing depends on the nodes' clocks. */
    Entry(DhcpPool pool, DhcpLease lease, long now) {
      this.pool = pool;
      this.lease = lease;
      due = now;
      silentSince = now;
    }

    void merge(DhcpLease copy, long now) {
      if (wanted && !lease.merge(copy).equals(lease)) {
        due = now + LeaseTurns.pause(lease, copy).toMillis();
        silentSince = lease.attempt().failures() == 0 ? now : silentSince;
        lease = copy;
        exchange = Optional.empty();
      }
    }

    void setWanted(boolean next, long now) {
      if (wanted != next) {
        wanted = next;
        due = next ? now : now + RELEASE_DELAY;
        exchange = Optional.empty();
      }
    }

    boolean isOwnTurn() {
      return LeaseTurns.nextNode(lease, network.speakersOn(pool.subnet()))
          .equals(Optional.of(node));
    }

    @Override
    public void send(DhcpRequest request) {
      network
          .send(pool.subnet(), request)
          .ifPresent(error -> exchange.ifPresent(dhcpExchange -> dhcpExchange.fail(error)));
    }

    @Override
    public void probe(IpAddress address) {
      if (pool.subnet().contains(address)) {
        network.probe(pool.subnet(), address);
      }
    }

    @Override
    public boolean isInUse(IpAddress address) {
      return network.isPlanned(address) || network.isLocal(address);
    }

    /** A host with proxy ARP answers for free addresses too, so each host counts for only one. */
    @Override
    public boolean believes(MacAddress holder, IpAddress address) {
      declined.values().removeIf(one -> lastTick - one.at() >= DECLINE_TIME);
      return declined
          .computeIfAbsent(holder, first -> new Declined(address, lastTick))
          .address()
          .equals(address);
    }

    @Override
    public Optional<IpAddress> server() {
      boolean isGone = lease.attempt().failures() > 0 && lastTick - silentSince >= SERVER_TIMEOUT;
      return isGone ? Optional.empty() : lease.grant().map(DhcpLease.Grant::server);
    }

    @Override
    public Optional<String> objection(IpAddress address) {
      boolean taken =
          entries.values().stream()
              .anyMatch(other -> other.lease.address().equals(Optional.of(address)));
      return taken ? Optional.of("belongs to another Service") : pool.objection(address);
    }
  }

  private final String node;
  private final Network network;
  private final IntSupplier transactions;
  private final Map<MacAddress, Entry> entries = new LinkedHashMap<>();
  private final Set<Cidr> subnets = new HashSet<>();
  private final Map<MacAddress, Declined> declined = new HashMap<>();
  private long lastTick;
  private Instant wallClock = Instant.EPOCH;
  private long nextStart = Long.MIN_VALUE;

  /** Creates a client; {@code transactions} supplies random transaction identifiers. */
  public DhcpClient(String node, Network network, IntSupplier transactions) {
    this.node = node;
    this.network = network;
    this.transactions = transactions;
  }

  /** Takes the leases that the allocator wants, and the results that speakers have reported. */
  public void update(List<DhcpPool> pools, List<DhcpLease> reported, long now) {
    if (subnets.addAll(pools.stream().map(DhcpPool::subnet).toList())) {
      nextStart = now + REPORT_DELAY;
    }
    Map<MacAddress, DhcpLease> newest = new HashMap<>();
    reported.forEach(lease -> newest.merge(lease.mac(), lease, DhcpLease::merge));
    Map<MacAddress, Entry> unwanted = new HashMap<>(entries);
    for (DhcpPool pool : pools) {
      for (DhcpLease wanted : pool.leases()) {
        DhcpLease lease = wanted.merge(newest.getOrDefault(wanted.mac(), wanted));
        Entry entry = entries.computeIfAbsent(lease.mac(), mac -> new Entry(pool, lease, now));
        entry.pool = pool;
        entry.setWanted(true, now);
        entry.merge(lease, now);
        unwanted.remove(lease.mac());
      }
    }
    unwanted.values().forEach(entry -> entry.setWanted(false, now));
  }

  public void onReply(DhcpReply reply, long now) {
    Entry entry = entries.get(reply.client());
    if (entry == null) {
      return;
    }
    if (entry.lease.grant().filter(grant -> grant.server().equals(reply.server())).isPresent()) {
      entry.silentSince = now;
      if (reply.type() == DhcpReply.Type.NAK
          && entry.lease.attempt().failures() == 0
          && entry.exchange.filter(dhcpExchange -> dhcpExchange.isAnsweredBy(reply)).isPresent()) {
        // The server may have forgotten the other leases too, and would offer their addresses.
        renewEarly(other -> other.pool.name().equals(entry.pool.name()), now);
      }
    }
    advance(entry, exchange -> exchange.onReply(reply, now), now);
  }

  /** Asks the server at once about an address that another host claims, whoever's turn it is. */
  public void onConflict(IpAddress address, long now) {
    renewEarly(entry -> entry.lease.address().equals(Optional.of(address)), now);
  }

  private void renewEarly(Predicate<Entry> affected, long now) {
    for (Entry entry : entries.values()) {
      // A lease that is failing is retried soon anyway, and may have to wait after a DECLINE.
      boolean isIdle =
          entry.wanted
              && entry.exchange.isEmpty()
              && entry.lease.attempt().failures() == 0
              && now < entry.due;
      if (isIdle
          && now >= entry.nextEarlyRenewal
          && affected.test(entry)
          && running().count() < MAX_EXCHANGES) {
        entry.nextEarlyRenewal = now + CONFLICT_INTERVAL;
        start(entry, now);
      }
    }
  }

  public void onProbe(IpAddress address, Optional<MacAddress> holder, long now) {
    entries
        .values()
        .forEach(entry -> advance(entry, exchange -> exchange.onProbe(address, holder, now), now));
  }

  /** Does what is due; {@code time} is the wall clock, for the expiry that users see. */
  public void onTick(long now, Instant time) {
    lastTick = now;
    wallClock = time;
    entries.values().forEach(entry -> advance(entry, exchange -> exchange.onTick(now), now));
    entries.values().stream()
        .filter(entry -> !entry.wanted && now >= entry.due)
        .toList()
        .forEach(this::release);
    if (now >= nextStart && running().count() < MAX_EXCHANGES) {
      // Servers that ping before an offer serve one new client at a time.
      boolean acquiring = running().anyMatch(entry -> entry.lease.address().isEmpty());
      due(now)
          .filter(entry -> !acquiring || entry.lease.address().isPresent())
          .min(Comparator.comparingLong(entry -> entry.due))
          .ifPresent(entry -> start(entry, now));
    }
  }

  /** Whether this node waits for a reply, or is about to send a request. */
  public boolean isBusy(long now) {
    return running().findAny().isPresent() || due(now).findAny().isPresent();
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns the newest copy of each wanted lease. */
  public List<Known> leases() {
    return entries.values().stream()
        .filter(entry -> entry.wanted)
        .map(entry -> new Known(entry.pool.name(), entry.lease))
        .toList();
  }

  private Stream<Entry> running() {
    return entries.values().stream().filter(entry -> entry.exchange.isPresent());
  }

  private Stream<Entry> due(long now) {
    return entries.values().stream()
        .filter(
            entry ->
                entry.wanted && entry.exchange.isEmpty() && now >= entry.due && entry.isOwnTurn());
  }

  private void start(Entry entry, long now) {
    nextStart = now + BETWEEN_EXCHANGES;
    entry.exchange =
        Optional.of(new DhcpExchange(entry.lease, node, transactions.getAsInt(), entry, wallClock));
    advance(entry, exchange -> exchange.start(now), now);
  }

  private static void advance(Entry entry, Consumer<DhcpExchange> event, long now) {
    entry.exchange.ifPresent(event);
    entry.exchange.flatMap(DhcpExchange::result).ifPresent(result -> entry.merge(result, now));
  }

  private void release(Entry entry) {
    DhcpLease lease = entry.lease;
    entries.remove(lease.mac());
    boolean unused = lease.address().filter(address -> !network.isPlanned(address)).isPresent();
    if (unused && lease.grant().isPresent() && entry.isOwnTurn()) {
      entry.send(
          new DhcpRequest(
              DhcpRequest.Type.RELEASE,
              transactions.getAsInt(),
              0,
              lease,
              lease.address(),
              lease.grant().map(DhcpLease.Grant::server)));
    }
  }
}
