package io.herald.model.config;

import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The operator's pools, advertisements and BGP settings, after validation.
 *
 * @param pools the pools, sorted by name. Automatic allocation tries pools of equal priority in
 *     this order
 * @param l2Advertisements the L2Advertisements, including an implicit one for each {@code layer2}
 *     pool in a ConfigMap of MetalLB 0.9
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

  /**
   * Returns the router to which nodes send the replies from a Service address, if the address's
   * pool names such a gateway for its IP family. The gateway of a pool that is advertised over BGP
   * is ignored.
   */
  public Optional<IpAddress> gatewayOf(IpAddress address) {
    return pools.stream()
        .filter(pool -> !pool.gateways().isEmpty() && pool.contains(address) && !isRouted(pool))
        .flatMap(pool -> pool.gateways().stream())
        .filter(gateway -> gateway.family() == address.family())
        .findFirst();
  }

  /**
   * Returns whether the pool is announced over BGP: a BGPAdvertisement selects it, and there is at
   * least one peer.
   */
  public boolean isRouted(AddressPool pool) {
    return !bgp.peers().isEmpty() && bgp.advertisements().stream().anyMatch(ad -> ad.covers(pool));
  }

  public boolean isAdvertised(AddressPool pool) {
    return l2Advertisements.stream().anyMatch(ad -> ad.covers(pool))
        || bgp.advertisements().stream().anyMatch(ad -> ad.covers(pool));
  }

  /** Returns whether one of the named pools contains the address. */
  public boolean isInAny(Set<String> names, IpAddress address) {
    return names.stream()
        .flatMap(name -> pool(name).stream())
        .anyMatch(pool -> pool.contains(address));
  }
}
