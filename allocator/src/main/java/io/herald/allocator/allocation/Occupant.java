package io.herald.allocator.allocation;

import io.herald.model.net.MacAddress;
import java.util.Optional;

/**
 * A host on the network that has an address of a pool, so that no Service is given it. A Service
 * that already has the address of a node keeps it.
 *
 * @param mac its hardware address; empty for a node whose speaker has not reported it
 * @param node the node's name; empty for another host
 * @param secondaryAddress whether this is not the node's own main address, but one that a program
 *     such as keepalived has put on an interface
 */
public record Occupant(Optional<MacAddress> mac, Optional<String> node, boolean secondaryAddress) {

  /** Tells users what happens to an address that another host uses. */
  static final String PROBING =
      "Herald keeps probing the address, and uses it a few seconds after that host stops answering"
          + " (after ten minutes if no node that has heard the host can probe)";

  /** Creates an occupant that is another host, or a node whose main address this is. */
  public Occupant(Optional<MacAddress> mac, Optional<String> node) {
    this(mac, node, false);
  }

  public Occupant(MacAddress mac, Optional<String> node) {
    this(Optional.of(mac), node);
  }

  @Override
  public String toString() {
    return node.map(name -> "node " + Texts.quoted(name)).orElse("another host on the network")
        + mac.map(known -> " with MAC " + known).orElse("");
  }
}
