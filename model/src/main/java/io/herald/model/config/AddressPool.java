package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A pool of addresses for Services, from an IPAddressPool or from MetalLB's legacy ConfigMap.
 *
 * @param labels the labels by which advertisements may select the pool
 * @param ranges disjoint ranges, in the order in which their addresses are allocated
 * @param autoAssign whether the pool is used for Services that request no particular pool or
 *     address
 * @param avoidBuggyIps whether IPv4 addresses that end in 0 or 255 are left out
 * @param serviceAllocation the Services that may use the pool; empty if all may
 * @param gateways the routers to which nodes send the replies from the pool's addresses, at most
 *     one for each IP family
 * @param network how the pool obtains addresses by DHCP or from an advertised IPv6 prefix. The
 *     allocator adds those addresses to {@code ranges}
 * @param reservations the addresses that only one Service may get, each with its {@code
 *     namespace/name}
 * @param permissions what the pool allows beyond one allocated address of each IP family
 */
public record AddressPool(
    String name,
    Map<String, String> labels,
    List<IpRange> ranges,
    boolean autoAssign,
    boolean avoidBuggyIps,
    Optional<ServiceAllocation> serviceAllocation,
    List<IpAddress> gateways,
    PoolNetwork network,
    Map<IpAddress, String> reservations,
    PoolPermissions permissions) {

  /**
   * The annotation of an IPAddressPool that names its gateways: the routers to which nodes send the
   * replies from the pool's addresses.
   */
  public static final String GATEWAY = "herald.io/gateway";

  /**
   * The annotation of an IPAddressPool that reserves addresses, as in {@code 192.0.2.1=shop/web}.
   */
  public static final String RESERVATIONS = "herald.io/reservations";

  public AddressPool {
    reservations = Map.copyOf(reservations);
    labels = Map.copyOf(labels);
    ranges = List.copyOf(ranges);
    gateways = List.copyOf(gateways);
  }

  /**
   * Creates a pool that has only fixed ranges and no gateway, so that replies from its addresses
   * follow the nodes' routing tables.
   */
  public AddressPool(
      String name,
      Map<String, String> labels,
      List<IpRange> ranges,
      boolean autoAssign,
      boolean avoidBuggyIps,
      Optional<ServiceAllocation> serviceAllocation) {
    this(
        name,
        labels,
        ranges,
        autoAssign,
        avoidBuggyIps,
        serviceAllocation,
        List.of(),
        PoolNetwork.NONE,
        Map.of(),
        PoolPermissions.NONE);
  }

  public AddressPool with(List<IpRange> nextRanges, PoolNetwork nextNetwork) {
    return new AddressPool(
        name,
        labels,
        nextRanges,
        autoAssign,
        avoidBuggyIps,
        serviceAllocation,
        gateways,
        nextNetwork,
        reservations,
        permissions);
  }

  public AddressPool withReservations(Map<IpAddress, String> others) {
    return new AddressPool(
        name,
        labels,
        ranges,
        autoAssign,
        avoidBuggyIps,
        serviceAllocation,
        gateways,
        network,
        others,
        permissions);
  }

  public AddressPool withPermissions(PoolPermissions others) {
    return new AddressPool(
        name,
        labels,
        ranges,
        autoAssign,
        avoidBuggyIps,
        serviceAllocation,
        gateways,
        network,
        reservations,
        others);
  }

  public boolean contains(IpAddress address) {
    return !(avoidBuggyIps && isBuggy(address))
        && ranges.stream().anyMatch(range -> range.contains(address));
  }

  /**
   * Returns whether an advertisement with these pool names and pool selectors applies to this pool.
   * An advertisement that has neither applies to every pool.
   */
  boolean isSelectedBy(Set<String> names, List<LabelSelector> selectors) {
    return (names.isEmpty() && selectors.isEmpty())
        || names.contains(name)
        || LabelSelector.anyMatches(selectors, labels);
  }

  public boolean has(IpFamily family) {
    return network.provides(family) || ranges.stream().anyMatch(range -> range.family() == family);
  }

  /**
   * Returns whether this is an IPv4 address that ends in 0 or 255. Some old clients mistake such
   * addresses for broadcast addresses.
   */
  public static boolean isBuggy(IpAddress address) {
    long lastOctet = address.low() & 0xff;
    return address.isIpv4() && (lastOctet == 0 || lastOctet == 255);
  }
}
