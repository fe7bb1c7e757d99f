package io.herald.allocator.explain;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementResult;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.routing.RoutingResult;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The inputs and results of one pass. Nothing in it changes afterwards, so any thread may read it.
 *
 * @param input its previous plan is the one that is now in force
 * @param unannounced the Services that neither protocol announces
 * @param leftOut why nodes get no share of a spread Service
 */
public record DecisionPass(
    AllocationSettings allocationSettings,
    AllocationResult allocation,
    PlacementSettings placementSettings,
    PlacementInput input,
    PlacementResult placement,
    RoutingResult routing,
    Map<ServiceKey, Unannounced> unannounced,
    Map<ServiceKey, List<String>> leftOut) {

  ClusterSnapshot snapshot() {
    return input.snapshot();
  }

  boolean isOurs(Service service) {
    return Allocation.isOurs(service, allocationSettings.loadBalancerClass());
  }

  /** Returns the gateway for the replies from an address, or an empty string. */
  String gatewayOf(IpAddress address) {
    return snapshot()
        .configuration()
        .flatMap(known -> known.gatewayOf(address))
        .map(IpAddress::toString)
        .orElse("");
  }
}
