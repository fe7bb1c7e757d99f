package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Map;

/**
 * A speaker's report on its use of virtual MAC addresses, which move with a Service address from
 * node to node.
 *
 * @param problem why the node cannot load the nftables rules for virtual MAC addresses; empty if it
 *     can
 * @param links for each interface that has been tested, whether its network passes frames for MAC
 *     addresses other than the interface's own
 * @param inUse the Service addresses that the node announces with a virtual MAC address, each with
 *     the real MAC address of the announcing interface
 */
public record VirtualMacStatus(
    String problem, Map<String, Boolean> links, Map<IpAddress, MacAddress> inUse) {
  public static final VirtualMacStatus NONE = new VirtualMacStatus("", Map.of(), Map.of());

  public VirtualMacStatus {
    links = Map.copyOf(links);
    inUse = Map.copyOf(inUse);
  }
}
