/**
 * Checks that nodes really forward the traffic of Services. The package is pure; {@link
 * io.herald.health.NodeChecks} runs it, and health/DESIGN.md has the reasons.
 *
 * <p>{@link io.herald.health.forwarding.Topology} says who probes which node, {@code Prober} sends
 * the probes, {@code Findings} interprets their history, and {@code OwnVerdict} concludes from the
 * findings of other speakers whether this node fails. {@link
 * io.herald.health.forwarding.ForwardingCheck} connects them.
 */
@NullMarked
package io.herald.health.forwarding;

import org.jspecify.annotations.NullMarked;
