package io.herald.datapath;

/** The packets of a spread address that this node has received for its own delivery. */
public record Traffic(long packets, long bytes) {}
