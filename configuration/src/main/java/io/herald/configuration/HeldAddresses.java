package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Service;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adjusts the ranges of invalid pools so that no Service loses an address because of the error.
 * Each address in a Service's status is added to that Service's invalid pool, and an address that
 * several pools list is left in only one of them.
 *
 * <p>The class does no I/O and needs no earlier configuration, so it also works after all speakers
 * have restarted at once.
 */
final class HeldAddresses {

  private record PoolRange(IpRange range, String pool) {}

  private final NavigableMap<IpAddress, PoolRange> poolRanges = new TreeMap<>();
  private final Set<String> changed = new HashSet<>();

  /** The names of the invalid pools that no advertisement covers. */
  private final Set<String> unadvertised = new HashSet<>();

  private HeldAddresses() {}

  static Configuration keep(
      Configuration configuration, Set<String> invalidPools, Collection<Service> services) {
    NavigableMap<String, AddressPool> pools = new TreeMap<>();
    configuration.pools().forEach(pool -> pools.put(pool.name(), pool));
    TreeSet<String> invalid = new TreeSet<>(invalidPools);
    invalid.retainAll(pools.keySet());
    if (invalid.isEmpty()) {
      return configuration;
    }
    HeldAddresses held = new HeldAddresses();
    configuration.pools().stream()
        .filter(pool -> invalid.contains(pool.name()) && !configuration.isAdvertised(pool))
        .forEach(pool -> held.unadvertised.add(pool.name()));
    // Record which pool each configured address belongs to. Where pools overlap, the pool that is
    // recorded last gets the address. The invalid pools without an advertisement come first, so
    // that an overlapping address goes to a pool that announces it.
    pools.values().stream()
        .sorted(Comparator.comparing(pool -> !held.unadvertised.contains(pool.name())))
        .forEach(pool -> pool.ranges().forEach(range -> held.assign(range, pool.name())));
    List<Service> balanced =
        services.stream()
            .filter(Service::loadBalancer)
            .sorted(Comparator.comparing(Service::key))
            .toList();
    Set<IpAddress> used =
        balanced.stream()
            .flatMap(service -> service.ingress().stream())
            .collect(Collectors.toSet());
    balanced.forEach(service -> held.assignRequested(service, pools, used));
    balanced.forEach(service -> held.keep(service, pools, invalid));
    Map<String, List<IpRange>> ranges =
        held.poolRanges.values().stream()
            .collect(
                Collectors.groupingBy(
                    PoolRange::pool, Collectors.mapping(PoolRange::range, Collectors.toList())));
    return new Configuration(
        configuration.pools().stream()
            .map(
                pool ->
                    held.changed.contains(pool.name())
                        ? pool.with(
                            ConfigurationRules.merged(ranges.getOrDefault(pool.name(), List.of())),
                            pool.network())
                        : pool)
            .toList(),
        configuration.l2Advertisements(),
        configuration.bgp());
  }

  /**
   * Moves an unused address to the pool that a Service names in its annotation, if the Service
   * requests that address and the pool lists it. Without this, an overlapping pool might have the
   * address, and the request would fail.
   */
  private void assignRequested(
      Service service, Map<String, AddressPool> pools, Set<IpAddress> used) {
    AddressPool pool = annotation(service, "address-pool").map(pools::get).orElse(null);
    if (pool == null) {
      return;
    }
    String requested =
        annotation(service, "loadBalancerIPs").or(service::loadBalancerIp).orElse("");
    for (String text : requested.split(",", -1)) {
      IpAddress.tryParse(text.strip())
          .filter(address -> pool.contains(address) && !used.contains(address))
          .filter(address -> !poolOf(address).equals(Optional.of(pool.name())))
          .ifPresent(
              address -> {
                assign(IpRange.of(address), pool.name());
                changed.add(pool.name());
              });
    }
  }

  /**
   * Adds the addresses in a Service's status to its pool if that pool is invalid, so that the
   * Service keeps them.
   *
   * <p>The Service's pool is the one that its annotation {@code ip-allocated-from-pool} names, or
   * else the first one that has one of its addresses. If there is neither, the first invalid pool
   * is used, because that may be the Service's pool under a new name. If the chosen pool is invalid
   * and has no advertisement, the pool that has the addresses now is used instead, provided that it
   * {@link #accepts} the Service.
   *
   * <p>Nothing is added if a valid pool has one of the addresses. Nor is anything added for a
   * Service that has a {@code loadBalancerClass} but lacks the annotation, because its addresses
   * may come from another load balancer.
   */
  private void keep(Service service, Map<String, AddressPool> pools, TreeSet<String> invalid) {
    Optional<String> named = annotation(service, "ip-allocated-from-pool");
    List<String> covering =
        service.ingress().stream().flatMap(address -> poolOf(address).stream()).toList();
    String pool =
        named
            .filter(pools::containsKey)
            .or(() -> covering.stream().findFirst())
            .orElse(invalid.first());
    if (unadvertised.contains(pool)
        && !covering.isEmpty()
        && accepts(pools.get(covering.get(0)), service)) {
      pool = covering.get(0);
    }
    if (invalid.contains(pool)
        && invalid.containsAll(covering)
        && (named.isPresent() || service.loadBalancerClass().isEmpty())) {
      for (IpAddress address : service.ingress()) {
        if (!poolOf(address).equals(Optional.of(pool))) {
          assign(IpRange.of(address), pool);
          changed.add(pool);
        }
      }
    }
  }

  /**
   * Returns whether the Service is sure to keep its addresses if they move to this pool: the pool
   * contains them and is open to all Services, and the Service requests no other pool.
   */
  private static boolean accepts(AddressPool pool, Service service) {
    return pool.serviceAllocation().isEmpty()
        && service.ingress().stream().allMatch(pool::contains)
        && annotation(service, "address-pool").map(pool.name()::equals).orElse(true);
  }

  private static Optional<String> annotation(Service service, String name) {
    return Stream.of("metallb.io/", "metallb.universe.tf/")
        .map(prefix -> service.annotations().get(prefix + name))
        .filter(Objects::nonNull)
        .findFirst();
  }

  private Optional<String> poolOf(IpAddress address) {
    return Optional.ofNullable(poolRanges.floorEntry(address))
        .map(Map.Entry::getValue)
        .filter(poolRange -> poolRange.range().contains(address))
        .map(PoolRange::pool);
  }

  /** Gives an address range to a pool, and removes those addresses from every other pool. */
  private void assign(IpRange range, String pool) {
    IpAddress from = Objects.requireNonNullElse(poolRanges.floorKey(range.first()), range.first());
    for (PoolRange other :
        List.copyOf(poolRanges.subMap(from, true, range.last(), true).values())) {
      if (other.range().overlaps(range)) {
        changed.add(other.pool());
        poolRanges.remove(other.range().first());
        other
            .range()
            .without(range)
            .forEach(rest -> poolRanges.put(rest.first(), new PoolRange(rest, other.pool())));
      }
    }
    poolRanges.put(range.first(), new PoolRange(range, pool));
  }
}
