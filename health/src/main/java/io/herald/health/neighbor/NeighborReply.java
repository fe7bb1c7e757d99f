package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * An ARP reply or a neighbor advertisement.
 *
 * @param link the name of this node's interface that received the reply
 * @param holder the MAC address that the reply gives for {@code address}
 * @param sender the source MAC address of the frame
 */
public record NeighborReply(String link, IpAddress address, MacAddress holder, MacAddress sender) {}
