package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/** The source or destination of a packet, on all three layers. */
public record Endpoint(MacAddress mac, IpAddress address, int port) {}
