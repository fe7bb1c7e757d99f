package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.dhcp.DhcpPool;
import java.util.List;

/**
 * The work that the allocator asks of all speakers: the DHCP leases to obtain and renew, and the
 * interfaces on which to observe IPv6 prefixes.
 *
 * @param prefixLinks the interfaces on which to watch router advertisements; an empty name means
 *     the interface with the node's own address
 */
public record PoolDemand(List<DhcpPool> dhcp, List<String> prefixLinks) {
  public static final PoolDemand NONE = new PoolDemand(List.of(), List.of());
}
