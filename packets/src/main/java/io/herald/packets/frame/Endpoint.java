package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/** The MAC address, IP address and TCP or UDP port of a packet's source or destination. */
public record Endpoint(MacAddress mac, IpAddress address, int port) {}
