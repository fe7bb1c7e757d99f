package io.herald.health.heartbeat;

/**
 * The result of decoding a datagram: a {@link Heartbeat}, a {@link Note} or a {@link Rejection}.
 */
public sealed interface Decoded permits Heartbeat, Note, Rejection {}
