package io.herald.model.noderules;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Map;
import java.util.Set;

/**
 * The packet I/O that is needed to give Service addresses virtual MAC addresses, which move with an
 * address from node to node. The speaker's ARP and NDP responder provides it.
 */
public interface VirtualMacIo {
  /**
   * Returns those of the given addresses that this node currently announces, each with the
   * interfaces on which it does so.
   */
  Map<IpAddress, LinkSelection> announcing(Set<IpAddress> addresses);

  /**
   * Sets the addresses for which this node's ARP and NDP frames give clients a virtual MAC address
   * instead of the interface's own.
   */
  void use(VirtualMacUse use);

  void send(String link, byte[] frame);
}
