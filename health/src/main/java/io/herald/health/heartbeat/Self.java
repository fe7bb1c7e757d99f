package io.herald.health.heartbeat;

/** The local state that a {@link PeerState} depends on: this process and its current interval. */
record Self(
    long incarnation, ClusterIdentity cluster, long intervalNanos, HeartbeatSettings settings) {}
