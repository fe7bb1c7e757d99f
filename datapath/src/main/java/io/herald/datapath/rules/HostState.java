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
 * @param tcpLoose whether conntrack adopts TCP connections whose beginning it has not seen
 * @param canReject whether a rule can reject a packet in the prerouting hook, which needs Linux 5.9
 * @param bridges the index of each port by its name, for each bridge
 * @param addresses the addresses of all interfaces, including those that Herald does not use
 */
public record HostState(
    boolean tcpLoose,
    boolean canReject,
    Map<String, Map<String, Integer>> bridges,
    Set<IpAddress> addresses) {
  /** A node with the kernel's defaults and no bridge. */
  public static final HostState PLAIN = new HostState(true, false, Map.of(), Set.of());

  /** Returns a copy with the properties of netfilter, which are read apart from the interfaces. */
  public HostState withNetfilter(boolean newTcpLoose, boolean newCanReject) {
    return new HostState(newTcpLoose, newCanReject, bridges, addresses);
  }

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
