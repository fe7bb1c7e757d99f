package io.herald.allocator;

import io.herald.allocator.allocation.Allocation;
import io.herald.model.snapshot.Service;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.spread.SpreadSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * The allocator's settings.
 *
 * @param node the name of this speaker's Node, which events name as their source
 * @param namespace the namespace in which Herald runs, and from which it reads its configuration
 * @param loadBalancerClass the class of the Services that Herald manages; empty for no class
 * @param ignoreExcludeLabel whether to disregard the Node label {@code
 *     node.kubernetes.io/exclude-from-external-load-balancers}
 * @param honourExcludeLabelStrictly whether nodes with that label announce nothing, even when no
 *     other node can
 * @param followPods whether an address prefers the node that has all pods of its Services
 * @param moveOnCordon whether a cordoned node hands its addresses over, provided that their
 *     connections survive the move
 * @param quarantine how long an address is not allocated after another host was seen using it
 */
public record AllocatorSettings(
    String node,
    String namespace,
    Optional<String> loadBalancerClass,
    boolean ignoreExcludeLabel,
    boolean honourExcludeLabelStrictly,
    boolean followPods,
    boolean moveOnCordon,
    Duration quarantine,
    SpreadSettings spread) {

  boolean manages(Service service) {
    return Allocation.isOurs(service, loadBalancerClass);
  }

  PlacementSettings placement() {
    return new PlacementSettings(
        ignoreExcludeLabel,
        honourExcludeLabelStrictly,
        followPods,
        moveOnCordon,
        PlacementSettings.DEFAULT_MAX_CANDIDATES,
        node);
  }
}
