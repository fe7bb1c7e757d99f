package io.herald.dynamicpools.dhcp;

import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.List;
import java.util.Optional;

/**
 * The DHCP leases that the allocator wants for one pool, and the rules for which addresses they may
 * have.
 *
 * @param excluded the addresses in the subnet that leases must not get, because they belong to
 *     nodes, other hosts or the fixed ranges of pools
 */
public record DhcpPool(
    String name,
    Cidr subnet,
    boolean avoidBuggyIps,
    List<IpRange> excluded,
    List<DhcpLease> leases) {

  /**
   * Returns why the pool cannot use an address, or empty if it can. The text continues a sentence
   * about the address, as in "is ruled out by avoidBuggyIPs".
   */
  public Optional<String> whyUnusable(IpAddress address) {
    IpRange all = subnet.range();
    if (!all.contains(address) || address.equals(all.first()) || address.equals(all.last())) {
      return Optional.of(
          "is not a host address in " + subnet + "; spec.dhcp.subnet must name the whole network");
    }
    if (avoidBuggyIps && AddressPool.isBuggy(address)) {
      return Optional.of("is ruled out by avoidBuggyIPs");
    }
    return excluded.stream().anyMatch(range -> range.contains(address))
        ? Optional.of("belongs to a node, another host or another pool")
        : Optional.empty();
  }
}
