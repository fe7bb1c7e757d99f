package io.herald.health.hello;

/** The result of decoding a datagram: a {@link Hello}, a {@link Note} or a {@link Rejection}. */
public sealed interface Decoded permits Hello, Note, Rejection {}
