package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The kernel's state, as far as the rules depend on it.
 *
 * @param bridges the index of each port by its name, for each bridge
 * @param addresses the addresses of all interfaces, including those that Herald does not use
 */
public record HostState(Map<String, Map<String, Integer>> bridges, Set<IpAddress> addresses) {
  /** A node with the kernel's defaults and no bridge. */
  public static final HostState PLAIN = new HostState(Map.of(), Set.of());

  /** Those of the node's interfaces that can have rules, by name. */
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
            Collectors.toMap(Device::name, device -> device, (one, other) -> one, TreeMap::new));
  }
}
