package io.herald.dynamicpools.prefix;

import io.herald.model.net.Cidr;
import io.herald.model.net.MacAddress;

/**
 * An IPv6 prefix that one node has received in router advertisements.
 *
 * @param router the MAC address of the router that advertised the prefix first
 * @param since when the node first received the prefix, in that node's monotonic milliseconds
 * @param steady whether the prefix has been advertised for {@code PrefixWatch.HOLD_TIME}, so that a
 *     pool may use it
 * @param routed whether a default router has advertised the prefix
 */
public record ObservedPrefix(
    Cidr prefix, MacAddress router, long since, boolean steady, boolean routed) {}
