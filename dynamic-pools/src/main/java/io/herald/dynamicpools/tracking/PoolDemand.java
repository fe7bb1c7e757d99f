package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.dhcp.DhcpPool;
import java.util.List;

/**
 * What the allocator asks of the speakers.
 *
 * @param prefixLinks the interfaces on which to watch router advertisements; an empty name means
 *     the interface with the node's own address
 */
public record PoolDemand(List<DhcpPool> dhcp, List<String> prefixLinks) {
  public static final PoolDemand NONE = new PoolDemand(List.of(), List.of());
}
