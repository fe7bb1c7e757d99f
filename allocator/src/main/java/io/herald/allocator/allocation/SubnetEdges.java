package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Node;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the network and broadcast addresses of IPv4 subnets. A pool such as {@code
 * 192.168.1.248/29} ends with its LAN's broadcast address, which MetalLB gives out only when the
 * pool is full. Not thread-safe.
 */
final class SubnetEdges {

  /** The longest prefix of a subnet that has a network and a broadcast address. */
  private static final int LONGEST_PREFIX = 30;

  private final Collection<Node> nodes;
  private @Nullable List<IpRange> subnets;

  SubnetEdges(Collection<Node> nodes) {
    this.nodes = nodes;
  }

  /** Returns whether the address is the first or the last one of a node's subnet. */
  boolean isEdge(IpAddress address) {
    return subnets().stream()
        .anyMatch(subnet -> subnet.first().equals(address) || subnet.last().equals(address));
  }

  /**
   * Returns whether an address of this range may be the first or the last one of its subnet.
   * Outside the nodes' subnets, only the range shows where a subnet may begin or end.
   */
  boolean mayBeEdge(IpAddress address, IpRange range) {
    if (!address.isIpv4()) {
      return false;
    }
    long position = address.low() & 7;
    boolean boundsRange =
        (position == 0 && address.equals(range.first()))
            || (position == 7 && address.equals(range.last()));
    return AddressPool.isBuggy(address)
        || isEdge(address)
        || (boundsRange && subnets().stream().noneMatch(subnet -> subnet.contains(address)));
  }

  /** The subnets are collected at the first use, because most passes search for no address. */
  private List<IpRange> subnets() {
    if (subnets == null) {
      subnets =
          nodes.stream()
              .flatMap(node -> node.links().stream())
              .flatMap(link -> link.subnets().stream())
              .filter(subnet -> subnet.address().isIpv4())
              .filter(subnet -> subnet.prefixLength() <= LONGEST_PREFIX)
              .map(Cidr::range)
              .distinct()
              .toList();
    }
    return subnets;
  }
}
