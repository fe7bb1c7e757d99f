package io.herald.model.noderules;

import io.herald.model.net.IpAddress;

/**
 * The observation that an external client has completed a TCP handshake with a Service through this
 * node.
 *
 * @param link the interface on which the client's packets arrive
 * @param at when the client's SYN arrived, as {@link System#nanoTime}
 */
public record ClientAnswer(String link, IpAddress address, long at) {}
