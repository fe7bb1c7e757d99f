package io.herald.model.config;

import java.util.Optional;

/**
 * The settings with which Bidirectional Forwarding Detection (BFD, RFC 5880) monitors a BGP
 * session. Intervals are in milliseconds. FRR's defaults apply to values that are not set.
 *
 * @param detectMultiplier the number of missed packets after which the session is down, from 2 to
 *     255
 * @param passiveMode whether the node waits for the neighbor to start the BFD session
 * @param minimumTtl the smallest TTL that is accepted in a multihop session, from 1 to 254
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
