/**
 * Answers ARP and NDP for a node whose speaker is being updated, has crashed or hangs. That node's
 * kernel keeps forwarding, so no address has to move. Every speaker that watches the node answers
 * with the node's MAC address.
 *
 * <p>{@link io.herald.health.liveness.NodeState} decides whether this speaker may stand in, {@link
 * io.herald.announcer.standin.StandInTargets} chooses the addresses, and the other classes probe
 * the node and send the answers.
 *
 * <p>Every stand-in gives the answer that the owner would give. So stand-ins need no claims or
 * epochs, and cannot conflict with each other.
 *
 * <p>The successor of a retiring owner answers new clients in the same way, with its own MAC
 * address: see {@link io.herald.announcer.takeover.Retirement}.
 */
@NullMarked
package io.herald.announcer.standin;

import org.jspecify.annotations.NullMarked;
