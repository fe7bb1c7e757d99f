package io.herald.lab.bench.scale;

/**
 * What the hello costs the node of a cluster that has the most links.
 *
 * @param nodes how many there are
 * @param everyone whether all watch the node, and it all; else only those whom the plan's standby
 *     lists concern
 * @param medianLinks peers that a node watches or that watch it, the median of all nodes
 * @param links the same of the node looked at
 * @param sentPerSecond datagrams it sends
 * @param receivedPerSecond datagrams it receives
 * @param cpuShare share of one core
 * @param suspicions peers that were suspected, all of them falsely
 */
record HelloCost(
    int nodes,
    boolean everyone,
    long medianLinks,
    long links,
    double sentPerSecond,
    double receivedPerSecond,
    double cpuShare,
    long suspicions) {}
