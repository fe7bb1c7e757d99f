package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import java.util.Set;

/**
 * A cordon that makes a node hand its addresses over.
 *
 * @param addresses the addresses that the node has announced ever since it was cordoned. An address
 *     that arrives later stays, so that a cordon moves each address at most once
 * @param overlapping the nodes that have been cordoned at the same time. They do not get these
 *     addresses, so that uncordoning a node moves nothing
 */
public record Cordon(Set<IpAddress> addresses, Set<String> overlapping) {
  public Cordon {
    addresses = Set.copyOf(addresses);
    overlapping = Set.copyOf(overlapping);
  }
}
