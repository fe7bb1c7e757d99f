package io.herald.health.heartbeat;

import java.net.InetSocketAddress;

/**
 * One peer, as metrics and status routes show it.
 *
 * @param listed whether it is a known peer, rather than an unknown sender that has the key
 * @param watched whether this node checks its deadline
 * @param watchesUs whether it has subscribed to this node's hellos
 * @param incarnation its verified process, or 0
 * @param cluster its cluster if that is foreign, otherwise {@link ClusterIdentity#NONE}
 * @param lossPercent the share of its recent hellos that were lost
 */
public record PeerView(
    InetSocketAddress peer,
    boolean listed,
    boolean watched,
    boolean watchesUs,
    PeerStatus status,
    long incarnation,
    ClusterIdentity cluster,
    int lossPercent) {}
