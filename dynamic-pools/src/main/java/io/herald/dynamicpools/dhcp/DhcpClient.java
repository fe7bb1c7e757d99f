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
 * One speaker's DHCP client for all leases of the cluster. Every speaker tracks when each lease is
 * due, so any of them can make the next attempt to obtain or renew it; {@link LeaseTurns} decides
 * which one does. Times are monotonic milliseconds. Not thread-safe.
 */
public final class DhcpClient {
  /**
   * The maximum number of DHCP exchanges that run at once. An exchange that gets no answer takes
   * several times {@code DhcpExchange.TIMEOUT}, so running them one after another would delay the
   * other leases.
   */
  private static final int MAX_EXCHANGES = 64;

  private static final long BETWEEN_EXCHANGES = 250;

  /**
   * The delay in milliseconds before the first DHCP request after a new subnet has appeared. Until
   * the other speakers have reported that they are on the subnet too, every speaker would consider
   * it its own turn to send.
   */
  private static final long REPORT_DELAY = 1_500;

  /**
   * The time in milliseconds for which a lease must be missing from the allocator's list before it
   * is released. After a network partition, an outdated list can be replicated for a few seconds.
   */
  private static final long RELEASE_DELAY = 15_000;

  /**
   * The time in milliseconds for which a lease's DHCP server must stay silent after a failed
   * attempt, before replies from other servers are accepted.
   */
  private static final long SERVER_TIMEOUT = 90_000;

  /**
   * The minimum time in milliseconds between two early renewals of one lease. It limits the DHCP
   * requests that another host causes if it keeps using a leased address.
   */
  private static final long CONFLICT_INTERVAL = 10_000;

  /**
   * The time in milliseconds for which common DHCP servers withhold a declined address. Within this
   * time, the client declines only one address because of the ARP replies of any one host.
   */
  private static final long DECLINE_TIME = 3_600_000;

  /**
   * What the DHCP client needs from its speaker: packet I/O, and facts about the node and the
   * cluster.
   */
  public interface Network {
    /** Returns the names of the nodes that have a live speaker and an interface in the subnet. */
    NavigableSet<String> speakersOn(Cidr subnet);

    /**
     * Sends a DHCP request on the interface in the subnet. Returns an error message if that is
     * impossible, and empty otherwise.
     */
    Optional<String> send(Cidr subnet, DhcpRequest request);

    /**
     * Starts an ARP probe for the address. The caller of the DHCP client must pass the result to
     * {@link DhcpClient#onProbe}.
     */
    void probe(Cidr subnet, IpAddress address);

    /** Returns whether the allocator's plan contains the address. */
    boolean isPlanned(IpAddress address);

    /** Returns whether one of this node's interfaces has the address. */
    boolean isLocal(IpAddress address);
  }

  /** A lease with the name of its pool. */
  public record LeaseInPool(String pool, DhcpLease lease) {}

  private record Declined(IpAddress address, long at) {}

  private final class Entry implements DhcpExchange.Context {
    DhcpPool pool;
    DhcpLease lease;
    long due;
    long nextEarlyRenewal = Long.MIN_VALUE;

    /**
     * The start of the period in which attempts for this lease have failed without any reply from
     * its DHCP server, in monotonic milliseconds.
     */
    long silentSince;

    boolean wanted = true;
    Optional<DhcpExchange> exchange = Optional.empty();

    /**
     * Starts to track a lease, which is due for an attempt at once. Its age is unknown, and
     * computing that from the expiry time would depend on the nodes' wall clocks.
     */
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

    /**
     * Returns whether to believe a host's ARP reply that it uses an offered address. Each host is
     * believed for only one address per {@link #DECLINE_TIME}. A host with proxy ARP answers for
     * free addresses too, and declining them all would exhaust the DHCP server's range.
     */
    @Override
    public boolean isCredibleHolder(MacAddress holder, IpAddress address) {
      declined.values().removeIf(earlier -> lastTick - earlier.at() >= DECLINE_TIME);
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
    public Optional<String> whyUnusable(IpAddress address) {
      boolean taken =
          entries.values().stream()
              .anyMatch(other -> other.lease.address().equals(Optional.of(address)));
      return taken ? Optional.of("belongs to another Service") : pool.whyUnusable(address);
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

  /** Creates a client; {@code transactions} supplies random DHCP transaction IDs. */
  public DhcpClient(String node, Network network, IntSupplier transactions) {
    this.node = node;
    this.network = network;
    this.transactions = transactions;
  }

  /**
   * Updates the set of leases that this client maintains. A lease that is no longer in {@code
   * pools} is released after {@link #RELEASE_DELAY}, unless the plan still contains its address.
   *
   * @param pools the leases that the allocator wants
   * @param reported the results of all speakers' DHCP exchanges; the newest copy of each lease wins
   */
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
        // The server has refused a lease that was valid, so renew the pool's other leases at once.
        // The server may have lost its database, and would then offer their addresses to other
        // clients.
        renewEarly(other -> other.pool.name().equals(entry.pool.name()), now);
      }
    }
    advance(entry, exchange -> exchange.onReply(reply, now), now);
  }

  /**
   * Renews the lease of an address at once because another host uses that address, even if it is
   * another node's turn to renew. The server's answer shows whether the lease is still Herald's.
   */
  public void onConflict(IpAddress address, long now) {
    renewEarly(entry -> entry.lease.address().equals(Optional.of(address)), now);
  }

  private void renewEarly(Predicate<Entry> affected, long now) {
    for (Entry entry : entries.values()) {
      // Do not renew a lease early if its last attempt failed. It is retried soon anyway, and may
      // have to observe the waiting time after a DHCPDECLINE.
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

  /**
   * Retransmits or times out the running DHCP exchanges, releases unwanted leases, and starts at
   * most one exchange that is due.
   *
   * @param time the wall clock, which is used only to compute the leases' expiry times
   */
  public void onTick(long now, Instant time) {
    lastTick = now;
    wallClock = time;
    entries.values().forEach(entry -> advance(entry, exchange -> exchange.onTick(now), now));
    entries.values().stream()
        .filter(entry -> !entry.wanted && now >= entry.due)
        .toList()
        .forEach(this::release);
    if (now >= nextStart && running().count() < MAX_EXCHANGES) {
      // Request only one new address at a time, while renewals may run in parallel. Servers that
      // ping an address before they offer it serve one new client at a time.
      boolean acquiring = running().anyMatch(entry -> entry.lease.address().isEmpty());
      due(now)
          .filter(entry -> !acquiring || entry.lease.address().isPresent())
          .min(Comparator.comparingLong(entry -> entry.due))
          .ifPresent(entry -> start(entry, now));
    }
  }

  /** Returns whether this node is waiting for a DHCP reply, or is due to send a request. */
  public boolean isBusy(long now) {
    return running().findAny().isPresent() || due(now).findAny().isPresent();
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns the latest known state of each lease that the allocator wants. */
  public List<LeaseInPool> leases() {
    return entries.values().stream()
        .filter(entry -> entry.wanted)
        .map(entry -> new LeaseInPool(entry.pool.name(), entry.lease))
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
