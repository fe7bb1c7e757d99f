/**
 * Answers ARP and NDP for a node whose speaker is being updated, has crashed or hangs. That node's
 * kernel keeps forwarding traffic, and moving its addresses would break every connection, so only
 * the replies have to be replaced. Every speaker that watches the node's heartbeats answers with
 * the node's MAC address. The plan does not change, and no standby takes over.
 *
 * <p>{@link io.herald.health.liveness.NodeState} decides whether this speaker may stand in, {@link
 * io.herald.announcer.standin.StandInTargets} chooses the addresses, and {@link
 * io.herald.announcer.standin.StandIn} probes the node and sends the replies. {@link
 * io.herald.announcer.standin.PodShutdownState} keeps a terminating speaker running until another
 * can stand in for it.
 *
 * <p>Every stand-in gives the answer that the owner would give. Stand-ins therefore cannot conflict
 * with each other, and need no epochs or other coordination.
 *
 * <p>A speaker stops standing in {@code NodeState.RETURN} after the node's speaker is back, when
 * another node takes the address over, or when the node stops answering probes or fails a health
 * check. After {@code NodeState.MAX_STAND_IN}, the first standby takes over, and the other speakers
 * keep answering until it does. The same happens at once if {@code StandInSelfTest} proves that the
 * network drops the replies.
 *
 * <p>While an owner is being drained, the address's next owner answers new clients in the same way,
 * but with its own MAC address: see {@link io.herald.announcer.takeover.Retirement}.
 */
@NullMarked
package io.herald.announcer.standin;

import org.jspecify.annotations.NullMarked;
