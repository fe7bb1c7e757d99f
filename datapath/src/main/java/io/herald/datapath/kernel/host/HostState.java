package io.herald.datapath.kernel.host;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The bridges and IP addresses of this node, which the node rules depend on.
 *
 * @param bridges for each bridge, the interface index of each port by its name
 * @param addresses the addresses of all interfaces, including those that Herald does not use
 */
public record HostState(Map<String, Map<String, Integer>> bridges, Set<IpAddress> addresses) {
  /** A node without bridges or addresses, which is assumed until the real state has been read. */
  public static final HostState PLAIN = new HostState(Map.of(), Set.of());

  /**
   * Returns a {@link Device} for each of the given interfaces, by name. Interfaces whose names
   * cannot be written in an nftables script are left out.
   */
  public Map<String, Device> devices(List<Link> links) {
    return links.stream()
        .map(
            link ->
                new Device(
                    link.name(),
                    link.index(),
                    link.mac(),
                    bridges.getOrDefault(link.name(), Map.of())))
        .filter(Device::canBeNamed)
        .collect(
            Collectors.toMap(
                Device::name, device -> device, (first, other) -> first, TreeMap::new));
  }
}
