/**
 * Replicates data to every speaker with Akka Distributed Data. The allocator writes the plan, the
 * tables for BGP and for the nodes' nftables rules, the list of Nodes, and the last valid
 * configuration. Each speaker writes the reports about its own node. The speakers also agree on a
 * secret for signing their heartbeats.
 */
@NullMarked
package io.herald.actors.replication;

import org.jspecify.annotations.NullMarked;
