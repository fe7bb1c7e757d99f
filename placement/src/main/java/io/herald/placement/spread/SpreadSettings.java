package io.herald.placement.spread;

import java.time.Duration;
import java.util.Set;

/**
 * The administrator's settings for spreading and for virtual MAC addresses.
 *
 * @param enabled whether Services may ask for spreading or for a virtual MAC address
 * @param pools the pools whose addresses may be spread; empty for all
 * @param virtualMacPools the pools whose addresses may get a virtual MAC address; "*" for all
 * @param silentNodeTimeout how long packets are still passed to a node that does not respond,
 *     before its connections are reset
 */
public record SpreadSettings(
    boolean enabled, Set<String> pools, Set<String> virtualMacPools, Duration silentNodeTimeout) {}
