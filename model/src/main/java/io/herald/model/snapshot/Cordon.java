package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import java.util.Set;

/**
 * The allocator's record of a cordoned node, which hands its addresses over to other nodes.
 *
 * @param addresses the addresses to move, which are those that the node has owned without
 *     interruption since it was cordoned. An address that comes to the node later stays there, so
 *     that a cordon moves each address at most once
 * @param overlapping the nodes that have been cordoned at any time during this cordon. They do not
 *     get these addresses, so that uncordoning one of them moves nothing
 */
public record Cordon(Set<IpAddress> addresses, Set<String> overlapping) {
  public Cordon {
    addresses = Set.copyOf(addresses);
    overlapping = Set.copyOf(overlapping);
  }
}
