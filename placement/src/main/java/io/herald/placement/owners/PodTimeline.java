package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.Differences;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The facts about the Services' pods that {@link Placement} needs and that depend on time.
 *
 * @param stableNodes for each address that waits to move to its Service's pods, the nodes that have
 *     had those pods for {@code StablePods.STABILIZATION_TIMEOUT}; see {@link
 *     PlacementResult#nodesWithLocalPods}
 * @param starting the Services whose old pods were lost with their node, and whose new pods have
 *     never been ready
 * @param replaced the Services whose ready pods have all just replaced other pods
 * @param lost the Services whose ready pods have all just replaced pods that were lost with their
 *     node
 * @param deselected the Services whose selector has recently changed, and has left pods out that
 *     may still have connections
 * @param unreadyTooLong the Services that have been without a ready pod for {@code
 *     PodChanges.UNREADY_TIMEOUT}
 */
public record PodTimeline(
    Map<IpAddress, Set<String>> stableNodes,
    Set<ServiceKey> starting,
    Set<ServiceKey> replaced,
    Set<ServiceKey> lost,
    Set<ServiceKey> deselected,
    Set<ServiceKey> unreadyTooLong) {

  public static final PodTimeline NONE =
      new PodTimeline(Map.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of());

  /** Returns the Services about which an earlier timeline said something else. */
  List<ServiceKey> changedServices(PodTimeline earlier) {
    return Stream.<Function<PodTimeline, Set<ServiceKey>>>of(
            PodTimeline::starting,
            PodTimeline::replaced,
            PodTimeline::lost,
            PodTimeline::deselected,
            PodTimeline::unreadyTooLong)
        .flatMap(fact -> Differences.between(fact.apply(earlier), fact.apply(this)).stream())
        .toList();
  }
}
