package io.herald.allocator.spread;

import java.time.Duration;
import java.util.Set;

/**
 * What tenants may request, and how long connections wait for a node.
 *
 * @param enabled whether Services may ask for spreading or for a virtual MAC address
 * @param pools the pools whose addresses may be spread; empty for all
 * @param virtualMacPools the pools whose addresses may have a virtual MAC address; empty for all
 */
public record SpreadSettings(
    boolean enabled, Set<String> pools, Set<String> virtualMacPools, Duration silentNodeTimeout) {}
