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
 * A pool of addresses for Services.
 *
 * @param labels the labels by which advertisements may select it
 * @param ranges disjoint ranges, in the order of allocation
 * @param autoAssign whether it is used for Services that request no pool or address
 * @param serviceAllocation the Services that may use it; empty for all
 * @param gateways where replies from its addresses are sent, at most one of each IP family
 * @param network the addresses that it gets from the network; the allocator adds them to {@code
 *     ranges}
 */
public record AddressPool(
    String name,
    Map<String, String> labels,
    List<IpRange> ranges,
    boolean autoAssign,
    boolean avoidBuggyIps,
    Optional<ServiceAllocation> serviceAllocation,
    List<IpAddress> gateways,
    PoolNetwork network) {

  /** The annotation that names a pool's gateways. */
  public static final String GATEWAY = "herald.io/gateway";

  public AddressPool {
    labels = Map.copyOf(labels);
    ranges = List.copyOf(ranges);
    gateways = List.copyOf(gateways);
  }

  /** Creates a pool whose replies follow the nodes' own routes. */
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
        PoolNetwork.NONE);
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
        nextNetwork);
  }

  public boolean contains(IpAddress address) {
    return !(avoidBuggyIps && isBuggy(address))
        && ranges.stream().anyMatch(range -> range.contains(address));
  }

  /** An advertisement with neither names nor selectors selects every pool. */
  boolean isSelectedBy(Set<String> names, List<LabelSelector> selectors) {
    return (names.isEmpty() && selectors.isEmpty())
        || names.contains(name)
        || LabelSelector.anyMatches(selectors, labels);
  }

  public boolean has(IpFamily family) {
    return network.provides(family) || ranges.stream().anyMatch(range -> range.family() == family);
  }

  /** Some old clients mistake IPv4 addresses that end in 0 or 255 for broadcast addresses. */
  public static boolean isBuggy(IpAddress address) {
    long lastOctet = address.low() & 0xff;
    return address.isIpv4() && (lastOctet == 0 || lastOctet == 255);
  }
}
