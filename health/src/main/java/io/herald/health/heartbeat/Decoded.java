package io.herald.health.heartbeat;

/**
 * The result of decoding a datagram from the heartbeat port: a {@link Heartbeat}, a {@link
 * PeerMessage} from a peer, or the {@link Rejection} that says why the datagram was dropped.
 */
public sealed interface Decoded permits Heartbeat, PeerMessage, Rejection {}
