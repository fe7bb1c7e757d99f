package io.herald.health.hello;

/** The local state that a {@link PeerState} depends on: this process and its current interval. */
record Self(
    long incarnation, ClusterIdentity cluster, long intervalNanos, HelloSettings settings) {}
