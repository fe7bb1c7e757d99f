package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.plan.MemberId;
import java.util.List;
import java.util.Map;

/**
 * A speaker's replicated report of its DHCP results and the IPv6 prefixes that it observes, in
 * response to the allocator's {@link PoolDemand}.
 *
 * @param memberId the speaker's cluster member ID, by which readers can tell whether it is still
 *     alive
 * @param subnets those subnets of DHCP pools to which the node is connected
 * @param leases the leases for which this node made the last attempt
 * @param prefixes the advertised prefixes on each requested interface that the node has
 */
public record PoolReport(
    MemberId memberId,
    List<Cidr> subnets,
    List<DhcpLease> leases,
    Map<String, List<ObservedPrefix>> prefixes) {

  public static PoolReport empty(MemberId memberId) {
    return new PoolReport(memberId, List.of(), List.of(), Map.of());
  }
}
