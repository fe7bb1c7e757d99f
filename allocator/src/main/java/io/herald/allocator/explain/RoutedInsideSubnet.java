package io.herald.allocator.explain;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.util.List;

/**
 * A pool that only BGP announces, although it overlaps a subnet of the nodes. Hosts in that subnet
 * look for its addresses with ARP or NDP instead of using the router, and get no answer.
 */
public record RoutedInsideSubnet(AddressPool pool, Cidr subnet) {

  /**
   * Returns an entry for each pool that only BGP announces, and each of the nodes' {@code subnets}
   * that the pool overlaps.
   */
  public static List<RoutedInsideSubnet> find(Configuration configuration, List<Cidr> subnets) {
    return configuration.pools().stream()
        .filter(configuration::isRouted)
        .filter(
            pool ->
                configuration.l2Advertisements().stream()
                    .noneMatch(advertisement -> advertisement.covers(pool)))
        .flatMap(
            pool ->
                subnets.stream()
                    // Skip /32 and /128 subnets. They contain only the node's own address, for
                    // which the node answers ARP or NDP anyway.
                    .filter(subnet -> subnet.prefixLength() < subnet.address().family().bits())
                    .filter(subnet -> pool.ranges().stream().anyMatch(subnet.range()::overlaps))
                    .map(subnet -> new RoutedInsideSubnet(pool, subnet)))
        .toList();
  }

  boolean contains(IpAddress address) {
    return pool.contains(address) && subnet.contains(address);
  }

  public String fix() {
    return "create an L2Advertisement for IPAddressPool "
        + pool.name()
        + ", or change its spec.addresses to a range outside that subnet";
  }
}
