package io.herald.announcer.frame;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;

/** The source or destination of a packet, on all three layers. */
public record Endpoint(MacAddress mac, IpAddress address, int port) {}
