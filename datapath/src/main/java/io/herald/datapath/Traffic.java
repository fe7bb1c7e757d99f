package io.herald.datapath;

/**
 * Counts the incoming traffic of a spread address on this node, without the packets that the
 * ingress hook forwards straight to another node.
 */
public record Traffic(long packets, long bytes) {}
