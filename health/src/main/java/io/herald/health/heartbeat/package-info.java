/**
 * The heartbeat protocol between speakers, which {@code DESIGN.md} describes. {@link PeerState} is
 * the pure state machine, {@link PeerTable} holds one for each peer, and {@link HeartbeatService}
 * adds the sockets and the thread.
 */
@NullMarked
package io.herald.health.heartbeat;

import org.jspecify.annotations.NullMarked;
