package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.dhcp.LeaseIdentity;
import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The allocator's list of the DHCP leases that one pool has or is requesting. Not thread-safe. */
final class PoolLeases {
  private final Map<MacAddress, DhcpLease> leases = new LinkedHashMap<>();
  private final Map<MacAddress, Long> unusedSince = new HashMap<>();
  private AddressPool pool;
  private LeaseIdentity identity;
  private Map<ServiceKey, Service> services = Map.of();
  private Optional<Cidr> subnet = Optional.empty();
  private List<IpRange> excluded = List.of();

  PoolLeases(AddressPool pool) {
    this.pool = pool;
    identity = new LeaseIdentity("", pool.name());
  }

  /**
   * Updates the leases from the pool's current settings and from the DHCP results that the speakers
   * report. A lease loses its address if the pool can no longer use it.
   *
   * @param fixed the ranges in {@code spec.addresses} of all pools
   * @param recover whether to also read leases from the statuses of the pool and its Services,
   *     because another allocator may have written them
   */
  void update(
      AddressPool next,
      List<IpRange> fixed,
      ClusterSnapshot snapshot,
      PoolFacts facts,
      boolean recover) {
    pool = next;
    services = snapshot.services();
    LeaseIdentity current = LeaseIdentity.of(pool, snapshot);
    // Keep deriving the leases' MAC addresses from the previous cluster ID while the current one is
    // unknown. The default ID is the UID of the Service default/kubernetes, which is briefly
    // missing if somebody deletes it.
    identity = current.cluster().isEmpty() ? identity : current;
    Set<IpAddress> nodes =
        snapshot.nodes().values().stream()
            .flatMap(node -> node.addresses().stream())
            .collect(Collectors.toSet());
    if (recover) {
      recover(facts);
    }
    subnet = spec().subnet().or(() -> subnetOf(nodes, facts));
    mergeResults(facts);
    List<IpRange> ofOthers =
        Stream.concat(fixed.stream(), facts.occupied().stream().map(IpRange::of)).toList();
    toDhcpPool(ofOthers).ifPresent(this::dropUnusableAddresses);
    // Exclude the nodes' addresses only from new leases. As in any pool, a Service keeps an address
    // that later appears on a node's interface.
    Stream<IpAddress> ofNodes =
        Stream.concat(nodes.stream(), facts.interfaceAddresses().map(Cidr::address));
    excluded = inSubnet(Stream.concat(ofOthers.stream(), ofNodes.map(IpRange::of)));
  }

  private void mergeResults(PoolFacts facts) {
    facts.reports().stream()
        .flatMap(report -> report.leases().stream())
        .forEach(copy -> leases.computeIfPresent(copy.mac(), (mac, known) -> known.merge(copy)));
  }

  /**
   * Restores the leases from the pool's status. That status can be outdated or lost, so every IPv4
   * address in the status of one of the pool's Services gets a lease too.
   */
  private void recover(PoolFacts facts) {
    NetworkState recorded = pool.network().state();
    subnet = recorded.subnet().or(() -> subnet);
    recorded.leases().forEach(lease -> leases.merge(lease.mac(), lease, DhcpLease::merge));
    for (Service service : facts.holders().apply(pool.name())) {
      for (IpAddress address : service.ingress()) {
        if (address.isIpv4()
            && leases.values().stream().noneMatch(lease -> hasHad(lease, address))) {
          adopt(service, address, facts.time());
        }
      }
    }
  }

  private static boolean hasHad(DhcpLease lease, IpAddress address) {
    return List.of(lease.address(), lease.previous()).contains(Optional.of(address));
  }

  private void adopt(Service service, IpAddress address, Instant time) {
    // The Service's status has an address for which no lease is known, so record the address in a
    // lease. Use one that was requested for this Service, unless it already holds another of the
    // Service's addresses, or else create one. Do not take the lease of another Service with the
    // same sharing key, because that Service may have an address of its own.
    leases.values().stream()
        .filter(lease -> lease.service().equals(service.key().toString()))
        .filter(own -> own.address().filter(service.ingress()::contains).isEmpty())
        .findFirst()
        .or(() -> create(service, time))
        .ifPresent(lease -> leases.put(lease.mac(), lease.withUnconfirmedAddress(address)));
  }

  /**
   * Returns the subnet for a pool that does not set {@code spec.dhcp.subnet}: the one in which most
   * live speakers have their Node's address. While any Node is in the current subnet, only a subnet
   * that contains it can replace it. Otherwise, one surviving speaker in another subnet, or with a
   * wrong netmask, could invalidate all leases.
   */
  private Optional<Cidr> subnetOf(Set<IpAddress> nodes, PoolFacts facts) {
    List<Cidr> found =
        facts
            .interfaceAddresses()
            .filter(own -> own.address().isIpv4() && nodes.contains(own.address()))
            .map(Cidr::masked)
            .sorted(Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength))
            .toList();
    Optional<Cidr> inUse = subnet.filter(known -> nodes.stream().anyMatch(known::contains));
    Comparator<Cidr> byNodeCount =
        Comparator.comparingInt(cidr -> Collections.frequency(found, cidr));
    return found.stream()
        .filter(cidr -> inUse.isEmpty() || includes(cidr, inUse.get()))
        .max(byNodeCount)
        .or(() -> subnet);
  }

  private static boolean includes(Cidr outer, Cidr inner) {
    return outer.prefixLength() <= inner.prefixLength() && outer.contains(inner.address());
  }

  private List<IpRange> inSubnet(Stream<IpRange> ranges) {
    return ranges
        .filter(range -> subnet.isPresent() && subnet.get().range().overlaps(range))
        .distinct()
        .sorted()
        .toList();
  }

  private void dropUnusableAddresses(DhcpPool dhcpPool) {
    leases.replaceAll(
        (mac, lease) ->
            lease.address().flatMap(dhcpPool::whyUnusable).isPresent()
                ? lease.withoutAddress()
                : lease);
  }

  /**
   * Requests a lease for each Service in {@code waiting}, up to the pool's limit, and removes the
   * leases that no Service has needed for {@code releaseAfterSeconds}.
   *
   * @param used the addresses that Services have
   */
  void adjustLeases(Set<ServiceKey> waiting, Set<IpAddress> used, Instant time, long nanos) {
    Set<MacAddress> needed = new HashSet<>();
    for (ServiceKey key : waiting) {
      Service service = Objects.requireNonNull(services.get(key));
      pending(service)
          .or(() -> create(service, time))
          .ifPresent(
              lease -> {
                leases.put(lease.mac(), lease);
                needed.add(lease.mac());
              });
    }
    for (DhcpLease lease : all()) {
      if (needed.contains(lease.mac()) || lease.address().filter(used::contains).isPresent()) {
        unusedSince.remove(lease.mac());
      } else if (nanos - unusedSince.computeIfAbsent(lease.mac(), mac -> nanos)
          >= spec().releaseAfter().toNanos()) {
        leases.remove(lease.mac());
        unusedSince.remove(lease.mac());
      }
    }
  }

  private Optional<DhcpLease> create(Service service, Instant time) {
    if (leases.size() >= spec().maxLeases()) {
      return Optional.empty();
    }
    return identity
        .candidates(service)
        .filter(mac -> !leases.containsKey(mac))
        .findFirst()
        .map(mac -> DhcpLease.requested(mac, service.key().toString(), time));
  }

  private Optional<DhcpLease> pending(Service service) {
    return leases.values().stream()
        .filter(identity.leasesOf(service))
        .filter(lease -> lease.address().isEmpty())
        .findFirst();
  }

  private PoolNetwork.Dhcp spec() {
    return pool.network().dhcp().orElseThrow();
  }

  List<DhcpLease> all() {
    return List.copyOf(leases.values());
  }

  Optional<Cidr> subnet() {
    return subnet;
  }

  /**
   * Returns the leases that the speakers should maintain for this pool, or empty while the pool's
   * subnet is unknown.
   */
  Optional<DhcpPool> demand() {
    return toDhcpPool(excluded);
  }

  private Optional<DhcpPool> toDhcpPool(List<IpRange> unusable) {
    return subnet.map(
        known -> new DhcpPool(pool.name(), known, pool.avoidBuggyIps(), unusable, all()));
  }
}
