package io.herald.model.config;

import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A valid configuration.
 *
 * @param pools sorted by name, which is the order in which automatic allocation tries them
 * @param l2Advertisements these include one for each {@code layer2} pool of a v0.9 ConfigMap
 */
public record Configuration(
    List<AddressPool> pools, List<L2Advertisement> l2Advertisements, BgpConfiguration bgp) {

  public Configuration {
    pools = List.copyOf(pools);
    l2Advertisements = List.copyOf(l2Advertisements);
  }

  public Optional<AddressPool> pool(String name) {
    return pools.stream().filter(pool -> pool.name().equals(name)).findFirst();
  }

  /** Returns the gateway for the replies from an address, unless BGP advertises its pool too. */
  public Optional<IpAddress> gatewayOf(IpAddress address) {
    return pools.stream()
        .filter(pool -> !pool.gateways().isEmpty() && pool.contains(address) && !isRouted(pool))
        .flatMap(pool -> pool.gateways().stream())
        .filter(gateway -> gateway.family() == address.family())
        .findFirst();
  }

  /** Returns whether the pool is advertised to any BGP peer. */
  public boolean isRouted(AddressPool pool) {
    return !bgp.peers().isEmpty() && bgp.advertisements().stream().anyMatch(ad -> ad.covers(pool));
  }

  public boolean isAdvertised(AddressPool pool) {
    return l2Advertisements.stream().anyMatch(ad -> ad.covers(pool))
        || bgp.advertisements().stream().anyMatch(ad -> ad.covers(pool));
  }

  /** Whether one of the named pools contains the address. */
  public boolean isInAny(Set<String> names, IpAddress address) {
    return names.stream()
        .flatMap(name -> pool(name).stream())
        .anyMatch(pool -> pool.contains(address));
  }
}
