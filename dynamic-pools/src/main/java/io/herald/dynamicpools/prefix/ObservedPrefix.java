package io.herald.dynamicpools.prefix;

import io.herald.model.net.Cidr;
import io.herald.model.net.MacAddress;

/**
 * A prefix that a router advertises to one node.
 *
 * @param since when it appeared, in that node's monotonic milliseconds
 * @param steady whether it has been advertised for long enough to be used
 * @param routed whether a default router has advertised it
 */
public record ObservedPrefix(
    Cidr prefix, MacAddress router, long since, boolean steady, boolean routed) {}
