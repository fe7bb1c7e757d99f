package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * An ARP reply or a neighbor advertisement.
 *
 * @param link the name of our interface that received it
 * @param holder the MAC address that it gives for {@code address}
 * @param sender the source of the frame
 */
public record NeighborReply(String link, IpAddress address, MacAddress holder, MacAddress sender) {}
