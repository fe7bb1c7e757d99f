package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes that have an address on an interface. Their kernels answer for it anyway, so no other
 * node may announce it: clients would get two answers, and a node whose main address it is would be
 * cut off. Valid for one snapshot.
 */
public final class AddressHolders {
  private final Map<IpAddress, Set<String>> holders = new HashMap<>();

  /**
   * A main address belongs to its node even while the node is down, since the node needs it when it
   * returns. Any other address counts only while the node's speaker is reachable.
   */
  public AddressHolders(Map<String, Node> nodes, Collection<SpeakerReport> speakers) {
    Map<String, IpAddress> hosts = new HashMap<>();
    for (SpeakerReport report : speakers) {
      IpAddress.tryParse(report.lane().host()).ifPresent(host -> hosts.put(report.node(), host));
      if (!report.unreachable()) {
        report.links().stream()
            .filter(link -> link.carrier())
            .flatMap(link -> link.subnets().stream())
            .forEach(subnet -> add(subnet.address(), report.node()));
      }
    }
    hosts.forEach((node, host) -> add(host, node));
    for (Node node : nodes.values()) {
      Optional<IpAddress> host = Optional.ofNullable(hosts.get(node.name()));
      // A kubelet may report a floating address. The speaker knows the main one of its family.
      node.addresses().stream()
          .filter(address -> host.filter(own -> own.family() == address.family()).isEmpty())
          .forEach(address -> add(address, node.name()));
    }
  }

  private void add(IpAddress address, String node) {
    holders.computeIfAbsent(address, unused -> new TreeSet<>()).add(node);
  }

  /** The only nodes that may announce the address; empty if it is on no node. */
  public Set<String> of(IpAddress address) {
    return holders.getOrDefault(address, Set.of());
  }
}
