package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.plan.Lane;
import java.util.List;
import java.util.Map;

/**
 * A speaker's replicated report of its DHCP results and the IPv6 prefixes that it observes, in
 * response to the allocator's {@link PoolDemand}.
 *
 * @param lane the speaker's cluster member ID, by which readers can tell whether it is still alive
 * @param subnets those subnets of DHCP pools to which the node is connected
 * @param leases the leases for which this node made the last attempt
 * @param prefixes the advertised prefixes on each requested interface that the node has
 */
public record PoolReport(
    Lane lane,
    List<Cidr> subnets,
    List<DhcpLease> leases,
    Map<String, List<ObservedPrefix>> prefixes) {

  public static PoolReport empty(Lane lane) {
    return new PoolReport(lane, List.of(), List.of(), Map.of());
  }
}
