package io.herald.lab.bench.heartbeats;

/**
 * The cost of heartbeats for the node with the most links in a cluster.
 *
 * @param everyone whether the node and all others watch each other; otherwise the plan's standby
 *     lists determine the peers
 * @param medianLinks the median, over all nodes, of the number of peers that a node watches or is
 *     watched by
 * @param links that number for the measured node
 * @param sentPerSecond the datagrams that it sends
 * @param receivedPerSecond the datagrams that it receives
 * @param cpuShare the share of one core
 * @param suspicions the peers that were suspected, all of them falsely
 */
record HeartbeatCost(
    int nodes,
    boolean everyone,
    long medianLinks,
    long links,
    double sentPerSecond,
    double receivedPerSecond,
    double cpuShare,
    long suspicions) {}
