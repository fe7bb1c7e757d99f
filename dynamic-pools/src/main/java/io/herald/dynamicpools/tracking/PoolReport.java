package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.plan.Lane;
import java.util.List;
import java.util.Map;

/**
 * A speaker's answer to the {@link PoolDemand}.
 *
 * @param lane identifies the cluster member, so that others can tell whether it is alive
 * @param subnets the requested subnets to which the node is connected
 * @param leases the leases for which this node made the last attempt
 * @param prefixes the sightings on each requested interface that the node has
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
