package io.herald.allocator;

import io.herald.allocator.placement.PlacementSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The allocator's settings.
 *
 * @param node the Node that it runs on, for events
 * @param loadBalancerClass the class of the Services that Herald manages; empty for no class
 * @param honourExcludeLabelStrictly whether excluded nodes announce nothing even when no other can
 * @param quarantine how long an address is not allocated after another host was seen using it
 * @param spreadPools the pools whose addresses may be spread; empty for all
 * @param virtualMacPools the pools whose addresses may have a virtual MAC address; empty for all
 */
public record AllocatorSettings(
    String node,
    Optional<String> loadBalancerClass,
    boolean ignoreExcludeLabel,
    boolean honourExcludeLabelStrictly,
    Duration quarantine,
    Set<String> spreadPools,
    Set<String> virtualMacPools) {

  PlacementSettings placement() {
    return new PlacementSettings(
        ignoreExcludeLabel,
        honourExcludeLabelStrictly,
        PlacementSettings.DEFAULT_MAX_CANDIDATES,
        node);
  }
}
