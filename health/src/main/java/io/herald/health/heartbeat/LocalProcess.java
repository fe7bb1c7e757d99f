package io.herald.health.heartbeat;

/**
 * The facts about this speaker's own process that a {@link PeerState} needs.
 *
 * @param incarnation the random ID of this process
 * @param intervalNanos the current heartbeat interval, which may be longer than the configured one
 */
record LocalProcess(
    long incarnation, ClusterIdentity cluster, long intervalNanos, HeartbeatSettings settings) {}
