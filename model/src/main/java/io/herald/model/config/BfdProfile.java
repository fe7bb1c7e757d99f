package io.herald.model.config;

import java.util.Optional;

/**
 * How Bidirectional Forwarding Detection (RFC 5880) watches a BGP session. Intervals are in
 * milliseconds. Unset values use the defaults.
 *
 * @param detectMultiplier how many packets may be missed, 2 to 255
 * @param passiveMode whether to wait for the neighbor to start the session
 * @param minimumTtl the smallest TTL accepted over several hops, 1 to 254
 */
public record BfdProfile(
    String name,
    Optional<Integer> receiveInterval,
    Optional<Integer> transmitInterval,
    Optional<Integer> detectMultiplier,
    Optional<Integer> echoInterval,
    boolean echoMode,
    boolean passiveMode,
    Optional<Integer> minimumTtl) {}
