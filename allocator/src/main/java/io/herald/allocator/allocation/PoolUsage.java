package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The numbers of assigned and available addresses of a pool. A shared address counts once, and an
 * address that is reserved, or that a host on the network uses, is not available. Numbers that
 * exceed a {@code long} are {@link Long#MAX_VALUE}.
 */
public record PoolUsage(
    String pool,
    long assignedIpv4,
    long assignedIpv6,
    long availableIpv4,
    long availableIpv6,
    NetworkState network) {

  private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);

  /**
   * Computes the usage of one pool.
   *
   * @param inUse addresses in use, of this and other pools
   * @param occupied addresses that hosts on the network use; a Service may have one as well
   */
  static PoolUsage of(AddressPool pool, Set<IpAddress> inUse, Set<IpAddress> occupied) {
    List<IpAddress> withheld =
        Stream.concat(occupied.stream(), pool.reservations().keySet().stream())
            .distinct()
            .filter(address -> !inUse.contains(address))
            .toList();
    long ipv4 = count(pool, inUse, IpFamily.IPV4);
    long ipv6 = count(pool, inUse, IpFamily.IPV6);
    return new PoolUsage(
        pool.name(),
        ipv4,
        ipv6,
        pool.network().dhcp().isPresent()
            ? pool.network().freeLeases()
            : availableCount(pool, ipv4, withheld, IpFamily.IPV4),
        availableCount(pool, ipv6, withheld, IpFamily.IPV6),
        pool.network().state());
  }

  private static long availableCount(
      AddressPool pool, long assigned, List<IpAddress> withheld, IpFamily family) {
    return saturated(
        size(pool, family).subtract(BigInteger.valueOf(assigned + count(pool, withheld, family))));
  }

  /** Computes the usage of every active pool, in the configuration's order. */
  public static List<PoolUsage> of(
      Optional<Configuration> configuration, AllocationState state, Set<IpAddress> occupied) {
    Map<String, Set<IpAddress>> inUse = new HashMap<>();
    state
        .allocations()
        .values()
        .forEach(
            allocated ->
                inUse
                    .computeIfAbsent(allocated.pool(), unused -> new HashSet<>())
                    .addAll(allocated.addresses()));
    return configuration.stream()
        .flatMap(valid -> valid.pools().stream())
        .map(pool -> of(pool, inUse.getOrDefault(pool.name(), Set.of()), occupied))
        .toList();
  }

  public long totalIpv4() {
    return sum(assignedIpv4, availableIpv4);
  }

  public long totalIpv6() {
    return sum(assignedIpv6, availableIpv6);
  }

  public long total() {
    return sum(totalIpv4(), totalIpv6());
  }

  public long assigned() {
    return sum(assignedIpv4, assignedIpv6);
  }

  private static long sum(long one, long other) {
    return saturated(BigInteger.valueOf(one).add(BigInteger.valueOf(other)));
  }

  private static long count(AddressPool pool, Collection<IpAddress> inUse, IpFamily family) {
    return inUse.stream()
        .filter(address -> address.family() == family && pool.contains(address))
        .count();
  }

  private static BigInteger size(AddressPool pool, IpFamily family) {
    return pool.ranges().stream()
        .filter(range -> range.family() == family)
        .map(range -> pool.avoidBuggyIps() ? range.size().subtract(buggy(range)) : range.size())
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the number of IPv4 addresses in the range that end in .0 or .255. */
  private static BigInteger buggy(IpRange range) {
    if (range.family() != IpFamily.IPV4) {
      return BigInteger.ZERO;
    }
    long first = range.first().low();
    long last = range.last().low();
    long endingIn0 = Math.floorDiv(last, 256) - Math.floorDiv(first - 1, 256);
    long endingIn255 = Math.floorDiv(last + 1, 256) - Math.floorDiv(first, 256);
    return BigInteger.valueOf(endingIn0 + endingIn255);
  }

  private static long saturated(BigInteger number) {
    return number.max(BigInteger.ZERO).min(MAX).longValue();
  }
}
