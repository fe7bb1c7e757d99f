package io.herald.allocator;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.spread.SpreadSettings;
import io.herald.model.snapshot.Service;
import java.time.Duration;
import java.util.Optional;

/**
 * The allocator's settings.
 *
 * @param node the Node that it runs on, for events
 * @param loadBalancerClass the class of the Services that Herald manages; empty for no class
 * @param honourExcludeLabelStrictly whether excluded nodes announce nothing even when no other can
 * @param moveOnCordon whether a cordoned node hands its addresses over if that keeps their
 *     connections
 * @param quarantine how long an address is not allocated after another host was seen using it
 */
public record AllocatorSettings(
    String node,
    Optional<String> loadBalancerClass,
    boolean ignoreExcludeLabel,
    boolean honourExcludeLabelStrictly,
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
        PlacementSettings.DEFAULT_MAX_CANDIDATES,
        node);
  }
}
