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

  /** Returns each such pool with each subnet that it overlaps. */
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
                    // A node answers for its own address, which is all that such a subnet holds.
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
