/**
 * Checks that nodes really forward the traffic of Services. The package is pure; {@link
 * io.herald.announcer.NodeChecks} runs it, and announcer/DESIGN.md has the reasons.
 *
 * <p>{@link io.herald.announcer.forwarding.Topology} says who probes which node, {@code Prober}
 * sends the probes, {@code Findings} interprets their history, and {@code OwnVerdict} concludes
 * from the findings of other speakers whether this node fails. {@link
 * io.herald.announcer.forwarding.ForwardingCheck} connects them.
 */
@NullMarked
package io.herald.announcer.forwarding;

import org.jspecify.annotations.NullMarked;
