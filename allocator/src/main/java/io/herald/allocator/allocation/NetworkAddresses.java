package io.herald.allocator.allocation;

import io.herald.dynamicpools.dhcp.LeaseIdentity;
import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules for choosing from a pool that follows the network. A lease is reserved for the Service
 * or the sharing key that it was requested for, and a Service waits for an address that is still to
 * come. Used for one pass.
 */
final class NetworkAddresses {
  private final AddressTable table;
  private final ClusterSnapshot snapshot;
  private final Map<String, Set<ServiceKey>> waiting = new HashMap<>();
  private final Map<String, Integer> newLeases = new HashMap<>();

  /** Only the first Service with a sharing key asks for a lease, since the others may share it. */
  private final Map<Map.Entry<String, SharingKey>, Choice.None> sharedWaits = new HashMap<>();

  NetworkAddresses(AddressTable table, ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    this.table = table;
  }

  /** Returns the Services that need a lease, by pool. */
  Map<String, Set<ServiceKey>> waiting() {
    return waiting;
  }

  /** Returns the part of a DHCP pool that the Service may use, with shared addresses first. */
  AddressPool usablePart(AddressPool pool, Service service) {
    boolean shares = SharingKey.of(service).isShareable();
    Stream<IpAddress> shared =
        shares ? pool.ranges().stream().map(IpRange::first).filter(table::isUsed) : Stream.empty();
    Stream<IpAddress> own =
        leases(pool, service).flatMap(lease -> lease.address().stream()).filter(pool::contains);
    return pool.with(Stream.concat(shared, own).map(IpRange::of).toList(), pool.network());
  }

  /** Refuses a request for the unused lease of another Service, which may return. */
  Optional<Choice.None> reservation(AddressPool pool, Service service, IpAddress address) {
    return pool.network()
        .state()
        .leaseOf(address)
        .filter(lease -> !table.isUsed(address) && leases(pool, service).noneMatch(lease::equals))
        .map(
            lease ->
                new Choice.None(
                    Unassigned.Cause.NOT_SHARED,
                    Texts.quoted(address) + " is leased for " + lease.service(),
                    "ask for no address, and reserve one for this Service's MAC address in the DHCP server"));
  }

  /** Whether the network may still provide the Service with an address of this family. */
  boolean isExpected(AddressPool pool, Service service, IpFamily family) {
    PoolNetwork network = pool.network();
    if (!network.provides(family)) {
      return false;
    }
    if (family == IpFamily.IPV6) {
      return network.state().prefix().isEmpty();
    }
    return pending(pool, service).isPresent()
        || isWaiting(pool, service)
        || sharedWaits.containsKey(Map.entry(pool.name(), SharingKey.of(service)))
        || newLeases.getOrDefault(pool.name(), 0) < network.freeLeases();
  }

  /** Records that the Service waits for an {@linkplain #isExpected expected} address. */
  Choice.None await(AddressPool pool, Service service, IpFamily family) {
    if (family == IpFamily.IPV6) {
      return awaitPrefix(pool);
    }
    SharingKey key = SharingKey.of(service);
    return key.isShareable()
        ? sharedWaits.computeIfAbsent(
            Map.entry(pool.name(), key), first -> awaitLease(pool, service))
        : awaitLease(pool, service);
  }

  static Choice.None awaitPrefix(AddressPool pool) {
    return new Choice.None(
        Unassigned.Cause.WAITING_FOR_NETWORK,
        "pool %s waits for a router to advertise an IPv6 prefix in %s"
            .formatted(Texts.quoted(pool.name()), pool.network().prefix().orElseThrow().within()),
        "if this takes more than a minute, check that most nodes have an address in that prefix; a node that forwards needs the sysctl accept_ra=2");
  }

  private Choice.None awaitLease(AddressPool pool, Service service) {
    Optional<DhcpLease> lease = pending(pool, service);
    if (lease.isEmpty() && !isWaiting(pool, service)) {
      newLeases.merge(pool.name(), 1, Integer::sum);
    }
    waiting.computeIfAbsent(pool.name(), name -> new LinkedHashSet<>()).add(service.key());
    return new Choice.None(
        Unassigned.Cause.WAITING_FOR_NETWORK,
        "pool " + Texts.quoted(pool.name()) + " waits for a DHCP lease",
        lease.map(dhcpLease -> dhcpLease.attempt().problem()).orElse(""),
        pool.network()
            .state()
            .subnet()
            .map(
                subnet ->
                    "if this lasts, check that "
                        + subnet
                        + " has a speaker, and a DHCP server with free addresses")
            .orElse("if this lasts, name the nodes' IPv4 subnet in spec.dhcp.subnet"));
  }

  private boolean isWaiting(AddressPool pool, Service service) {
    return waiting.getOrDefault(pool.name(), Set.of()).contains(service.key());
  }

  private Optional<DhcpLease> pending(AddressPool pool, Service service) {
    return leases(pool, service).filter(lease -> lease.address().isEmpty()).findFirst();
  }

  private Stream<DhcpLease> leases(AddressPool pool, Service service) {
    return pool.network().state().leases().stream()
        .filter(LeaseIdentity.of(pool, snapshot).leasesOf(service));
  }

  /** Explains why a DHCP pool asks for no further lease. */
  Optional<String> limit(AddressPool pool) {
    return pool.network()
        .dhcp()
        .filter(spec -> newLeases.getOrDefault(pool.name(), 0) >= pool.network().freeLeases())
        .map(
            spec ->
                "pool %s has reached its limit of %d leases, including those of recently deleted Services: raise spec.dhcp.maxLeases"
                    .formatted(Texts.quoted(pool.name()), spec.maxLeases()));
  }
}
