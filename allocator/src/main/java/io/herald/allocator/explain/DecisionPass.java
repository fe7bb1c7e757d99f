package io.herald.allocator.explain;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.Differences;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.routes.RoutingResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The inputs and results of one run of allocation, placement and BGP routing, from which the
 * commands' questions are answered. Nothing in it changes afterwards, so any thread may read it.
 *
 * @param input the input with which placement can be run again. Its {@code previous} plan is the
 *     plan that resulted from this run
 * @param unannounced for each Service that neither layer 2 nor BGP announces, the reason
 * @param leftOut for each Service with a spread address, why some nodes get no connections
 * @param deadNodes the nodes that the allocator's speaker finds to be down
 */
public record DecisionPass(
    AllocationSettings allocationSettings,
    AllocationResult allocation,
    PlacementSettings placementSettings,
    PlacementInput input,
    PlacementResult placement,
    RoutingResult routing,
    Map<ServiceKey, Unannounced> unannounced,
    Map<ServiceKey, List<String>> leftOut,
    Set<String> deadNodes) {

  ClusterSnapshot snapshot() {
    return input.snapshot();
  }

  /** Returns the Services whose problems may differ from those in an earlier decision. */
  Set<ServiceKey> changedServices(DecisionPass earlier) {
    Set<ServiceKey> changed = snapshot().changedServices(earlier.snapshot());
    if (!snapshot().differsOnlyInServices(earlier.snapshot())
        || !input.speakers().equals(earlier.input.speakers())
        || !deadNodes.equals(earlier.deadNodes)) {
      changed.addAll(snapshot().services().keySet());
    }
    changed.addAll(
        PersistentMap.changedKeys(earlier.allocation.unassigned(), allocation.unassigned()));
    changed.addAll(PersistentMap.changedKeys(earlier.unannounced, unannounced));
    changed.addAll(PersistentMap.changedKeys(earlier.leftOut, leftOut));
    for (IpAddress address : Differences.between(earlier.input.previous(), input.previous())) {
      Stream.of(earlier, this)
          .flatMap(pass -> pass.input.previous().assignment(address).stream())
          .forEach(planned -> changed.addAll(planned.services()));
    }
    return changed;
  }

  boolean isOurs(Service service) {
    return Allocation.isOurs(service, allocationSettings.loadBalancerClass());
  }

  /**
   * Returns the gateway through which the address's pool sends replies, or an empty string if the
   * pool has none.
   */
  String gatewayOf(IpAddress address) {
    return snapshot()
        .configuration()
        .flatMap(known -> known.gatewayOf(address))
        .map(IpAddress::toString)
        .orElse("");
  }
}
