/**
 * Replicates data to every speaker with Akka Distributed Data. The allocator writes the plan, the
 * tables for BGP and for the nodes' nftables rules, the list of Nodes, and the last valid
 * configuration. Each speaker writes the reports about its own node. The speakers also agree on a
 * secret for signing their heartbeats.
 *
 * <p>A {@code MultipartValue}, a {@code SingleValue} or a {@code ReplicatedReports} describes a
 * value's keys and codecs. {@code ValueFollower} receives all three kinds, and {@code
 * ValuePublisher} writes the multipart values. Reports have their own {@code ReplicaWriter},
 * because they are ordered by a count of writes instead of the allocator's term.
 */
@NullMarked
package io.herald.actors.replication;

import org.jspecify.annotations.NullMarked;
