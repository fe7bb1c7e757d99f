package io.herald.allocator.allocation;

import io.herald.model.net.MacAddress;
import java.util.Optional;

/**
 * A node or another host on the network that uses an address, so that the address is not allocated
 * to any Service. A Service that already has the address of a node keeps it.
 *
 * @param mac the host's MAC address; empty for a node whose speaker has not reported it
 * @param node the node's name; empty if the host is not a node
 * @param secondaryAddress whether the address is not the node's main address, but one that a
 *     program such as keepalived has put on an interface
 */
public record Occupant(Optional<MacAddress> mac, Optional<String> node, boolean secondaryAddress) {

  /**
   * The part of an error message that tells users when an address that another host uses becomes
   * available.
   */
  static final String PROBING =
      "Herald keeps probing the address, and uses it a few seconds after that host stops answering"
          + " (or after ten minutes, if no node that received its answers can probe it)";

  /**
   * Creates an occupant that is either not a node, or a node that uses the address as its main
   * address.
   */
  public Occupant(Optional<MacAddress> mac, Optional<String> node) {
    this(mac, node, false);
  }

  public Occupant(MacAddress mac, Optional<String> node) {
    this(Optional.of(mac), node);
  }

  @Override
  public String toString() {
    return node.map(name -> "node " + MetalLbFormat.quoted(name))
            .orElse("another host on the network")
        + mac.map(known -> " with MAC " + known).orElse("");
  }
}
