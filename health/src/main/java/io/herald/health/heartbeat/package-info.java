/**
 * The UDP heartbeat protocol between speakers. {@link PeerState} is the failure detector for one
 * peer, {@link PeerTable} holds one for each peer, and {@link HeartbeatService} adds the sockets
 * and the thread.
 */
@NullMarked
package io.herald.health.heartbeat;

import org.jspecify.annotations.NullMarked;
