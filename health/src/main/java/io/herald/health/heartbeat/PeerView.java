package io.herald.health.heartbeat;

import java.net.InetSocketAddress;

/**
 * A snapshot of one heartbeat peer, as metrics and the status endpoints show it.
 *
 * @param listed whether the peer is in this speaker's {@link PeerSet}, rather than an unknown
 *     sender that has the key
 * @param watched whether this speaker checks the deadline for the peer's heartbeats
 * @param watchesUs whether the peer has asked this speaker for a heartbeat in every interval
 * @param incarnation the random ID of the peer's process, or 0 if it is unknown
 * @param cluster the peer's Akka cluster if it differs from this speaker's, otherwise {@link
 *     ClusterIdentity#NONE}
 * @param lossPercent the share of the peer's recent heartbeats that were lost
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
