package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Map;

/**
 * What a speaker reports about virtual MAC addresses.
 *
 * @param problem why the node cannot load their rules; empty if it can
 * @param links whether the network passes foreign MAC addresses, for each interface with a result
 * @param inUse the addresses that the node announces with one, each with its interface's own
 */
public record VirtualMacStatus(
    String problem, Map<String, Boolean> links, Map<IpAddress, MacAddress> inUse) {
  public static final VirtualMacStatus NONE = new VirtualMacStatus("", Map.of(), Map.of());

  public VirtualMacStatus {
    links = Map.copyOf(links);
    inUse = Map.copyOf(inUse);
  }
}
