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
 * The rules for allocating from a pool whose addresses come from DHCP leases or an IPv6 prefix. A
 * DHCP lease is reserved for the Service or the sharing key that it was requested for. A Service
 * waits for a lease or a prefix that is still to come instead of using the next pool, unless the
 * pool has reached its limit of leases. Each allocation pass creates its own instance.
 */
final class DynamicPoolRules {
  private final AddressTable table;
  private final ClusterSnapshot snapshot;
  private final Map<String, Set<ServiceKey>> waiting = new HashMap<>();
  private final Map<String, Integer> newLeases = new HashMap<>();

  /**
   * The reasons why Services wait for a DHCP lease, by pool name and sharing key. Only the first
   * Service with a sharing key requests a lease, since the others may be able to share its address.
   */
  private final Map<Map.Entry<String, SharingKey>, Choice.None> sharedWaits = new HashMap<>();

  DynamicPoolRules(AddressTable table, ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    this.table = table;
  }

  /** Returns the Services that need a DHCP lease, by the name of the pool. */
  Map<String, Set<ServiceKey>> waiting() {
    return waiting;
  }

  /**
   * Returns a copy of a DHCP pool with only the addresses that the Service may use: first those
   * that other Services use, if this Service has a sharing key, and then those of its own leases.
   */
  AddressPool usablePart(AddressPool pool, Service service) {
    boolean shares = SharingKey.of(service).isShareable();
    Stream<IpAddress> shared =
        shares ? pool.ranges().stream().map(IpRange::first).filter(table::isUsed) : Stream.empty();
    Stream<IpAddress> own =
        leases(pool, service).flatMap(lease -> lease.address().stream()).filter(pool::contains);
    return pool.with(Stream.concat(shared, own).map(IpRange::of).toList(), pool.network());
  }

  /**
   * Returns a refusal if {@code address} is unused, but its DHCP lease was obtained for another
   * Service. That Service may be created again, and should then get its address back.
   */
  Optional<Choice.None> refusalIfLeased(AddressPool pool, Service service, IpAddress address) {
    return pool.network()
        .state()
        .leaseOf(address)
        .filter(lease -> !table.isUsed(address) && leases(pool, service).noneMatch(lease::equals))
        .map(
            lease ->
                new Choice.None(
                    Unassigned.Cause.NOT_SHARED,
                    MetalLbFormat.quoted(address) + " is leased for " + lease.service(),
                    "remove the request for that address; for a fixed address, reserve one for this Service's MAC address in the DHCP server"));
  }

  /**
   * Returns whether the pool can still get an address of this family for the Service. For IPv6,
   * that is the case while the pool waits for its prefix. For IPv4, a DHCP lease must already be
   * requested for the Service, or the pool must be below its limit of leases.
   */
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

  /**
   * Returns the reason why the Service has to wait for a DHCP lease (IPv4) or a prefix (IPv6), and
   * records the need for a lease. Call it only if {@link #isExpected} is true.
   */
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
            .formatted(
                MetalLbFormat.quoted(pool.name()), pool.network().prefix().orElseThrow().within()),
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
        "pool " + MetalLbFormat.quoted(pool.name()) + " waits for a DHCP lease",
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

  /** Returns a message for the user if the pool has reached its limit of DHCP leases. */
  Optional<String> limit(AddressPool pool) {
    return pool.network()
        .dhcp()
        .filter(spec -> newLeases.getOrDefault(pool.name(), 0) >= pool.network().freeLeases())
        .map(
            spec ->
                "pool %s has reached its limit of %d leases, including those of recently deleted Services: raise spec.dhcp.maxLeases"
                    .formatted(MetalLbFormat.quoted(pool.name()), spec.maxLeases()));
  }
}
