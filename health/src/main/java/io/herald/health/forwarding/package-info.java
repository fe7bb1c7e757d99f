/**
 * Checks that nodes really forward the traffic of Services. The package does no I/O; the actor
 * {@link io.herald.health.NodeChecks} runs it.
 *
 * <p>{@link io.herald.health.forwarding.Topology} says which speaker probes which node, {@code
 * ForwardingProber} sends the probes, {@code Findings} interprets their results, and {@code
 * OwnVerdict} decides from the other speakers' findings whether this node fails. {@code
 * UnansweredServices} reports this node's Services that have never answered. {@link
 * io.herald.health.forwarding.ForwardingCheck} connects them.
 */
@NullMarked
package io.herald.health.forwarding;

import org.jspecify.annotations.NullMarked;
