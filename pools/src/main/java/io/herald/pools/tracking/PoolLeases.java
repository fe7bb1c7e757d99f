package io.herald.pools.tracking;

import io.herald.actors.config.AddressPool;
import io.herald.actors.config.DhcpLease;
import io.herald.actors.config.NetworkState;
import io.herald.actors.config.PoolNetwork;
import io.herald.actors.net.Cidr;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpRange;
import io.herald.actors.net.MacAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.pools.dhcp.DhcpPool;
import io.herald.pools.dhcp.LeaseIdentity;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The allocator's list of one pool's leases. Not thread-safe. */
final class PoolLeases {
  private final Map<MacAddress, DhcpLease> leases = new LinkedHashMap<>();
  private final Map<MacAddress, Long> unusedSince = new HashMap<>();
  private AddressPool pool;
  private String cluster = "";
  private Optional<Cidr> subnet = Optional.empty();
  private List<IpRange> excluded = List.of();

  PoolLeases(AddressPool pool) {
    this.pool = pool;
  }

  /**
   * Takes the pool's current settings and the speakers' results.
   *
   * @param fixed the fixed ranges of all pools
   * @param recover whether the statuses may know of leases that this allocator has not seen
   */
  void update(
      AddressPool next,
      List<IpRange> fixed,
      ClusterSnapshot now,
      PoolFacts facts,
      boolean recover) {
    pool = next;
    // The API server creates its own Service once, so the UID differs between clusters.
    cluster =
        spec().clusterId().isEmpty()
            ? Optional.ofNullable(now.services().get(ServiceKey.API_SERVER))
                .map(Service::uid)
                .orElse(cluster)
            : spec().clusterId();
    Set<IpAddress> nodes =
        now.nodes().values().stream()
            .flatMap(node -> node.addresses().stream())
            .collect(Collectors.toSet());
    if (recover) {
      recover(facts);
    }
    subnet = spec().subnet().or(() -> subnetOf(nodes, facts));
    facts.reports().stream()
        .flatMap(report -> report.leases().stream())
        .forEach(copy -> leases.computeIfPresent(copy.mac(), (mac, known) -> known.merge(copy)));

    exclude(fixed, facts.occupied().stream());
    demand().ifPresent(this::dropUnusableAddresses);
    // As in any pool, a Service keeps an address that appears on a node. It only gets no new one.
    exclude(excluded, Stream.concat(nodes.stream(), facts.interfaceAddresses().map(Cidr::address)));
  }

  /** The pool's status can be late or lost, so the Services' own addresses count as well. */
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
    of(service.key())
        .filter(own -> own.address().filter(service.ingress()::contains).isEmpty())
        .findFirst()
        .or(() -> create(service.key(), time))
        .ifPresent(lease -> leases.put(lease.mac(), lease.assuming(address)));
  }

  /**
   * While any Node is in the subnet, it can only grow. Otherwise a surviving speaker in another
   * subnet, or with a wrong netmask, would invalidate the leases.
   */
  private Optional<Cidr> subnetOf(Set<IpAddress> nodes, PoolFacts facts) {
    List<Cidr> found =
        facts
            .interfaceAddresses()
            .filter(own -> own.address().isIpv4() && nodes.contains(own.address()))
            .map(Cidr::masked)
            .sorted(Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength))
            .toList();
    Optional<Cidr> kept = subnet.filter(known -> nodes.stream().anyMatch(known::contains));
    return found.stream()
        .filter(one -> kept.map(known -> known.range().without(one.range()).isEmpty()).orElse(true))
        .max(Comparator.comparingInt(one -> Collections.frequency(found, one)))
        .or(() -> subnet);
  }

  private void exclude(List<IpRange> ranges, Stream<IpAddress> addresses) {
    excluded =
        Stream.concat(ranges.stream(), addresses.map(IpRange::of))
            .filter(range -> subnet.filter(known -> known.range().overlaps(range)).isPresent())
            .distinct()
            .sorted()
            .toList();
  }

  private void dropUnusableAddresses(DhcpPool rules) {
    leases.replaceAll(
        (mac, lease) ->
            lease.address().flatMap(rules::objection).isPresent() ? lease.withoutAddress() : lease);
  }

  /** Adds a lease for each waiting Service, and removes those that have long been unused. */
  void settle(Set<ServiceKey> waiting, Set<IpAddress> used, Instant time, long nanos) {
    for (ServiceKey service : waiting) {
      if (of(service).noneMatch(lease -> lease.address().isEmpty())) {
        create(service, time).ifPresent(lease -> leases.put(lease.mac(), lease));
      }
    }
    for (DhcpLease lease : all()) {
      if (lease
          .address()
          .map(used::contains)
          .orElse(waiting.contains(ServiceKey.parse(lease.service())))) {
        unusedSince.remove(lease.mac());
      } else if (nanos - unusedSince.computeIfAbsent(lease.mac(), mac -> nanos)
          >= spec().releaseAfter().toNanos()) {
        leases.remove(lease.mac());
        unusedSince.remove(lease.mac());
      }
    }
  }

  private Optional<DhcpLease> create(ServiceKey service, Instant time) {
    if (leases.size() >= spec().maxLeases()) {
      return Optional.empty();
    }
    return IntStream.rangeClosed(0, leases.size())
        .mapToObj(index -> LeaseIdentity.mac(cluster, pool.name(), service, index))
        .filter(mac -> !leases.containsKey(mac))
        .findFirst()
        .map(mac -> DhcpLease.requested(mac, service.toString(), time));
  }

  private Stream<DhcpLease> of(ServiceKey service) {
    return leases.values().stream().filter(lease -> lease.service().equals(service.toString()));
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

  /** Empty while the subnet is unknown. */
  Optional<DhcpPool> demand() {
    return subnet.map(
        known -> new DhcpPool(pool.name(), known, pool.avoidBuggyIps(), excluded, all()));
  }
}
