package io.herald.placement.owners;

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
 * Finds the nodes that have an IP address configured on one of their interfaces. The kernel of such
 * a node answers ARP and NDP for the address anyway, so no other node may announce it. Otherwise
 * clients would get two answers, and a node could lose the traffic to its own main address. An
 * instance is valid for one snapshot of the cluster.
 */
public final class AddressHolders {
  private final Map<IpAddress, Set<String>> holders = new HashMap<>();

  /**
   * Collects the addresses of all nodes from their Node objects and their speakers' reports.
   *
   * <p>A node's main addresses are the one that its speaker uses in the Akka cluster and those in
   * its Node object. They belong to the node even while it is down, since it needs them when it
   * returns. Any other address on an interface counts only while the interface has a carrier and
   * the node's speaker is reachable.
   */
  public AddressHolders(Map<String, Node> nodes, Collection<SpeakerReport> speakers) {
    Map<String, IpAddress> hosts = new HashMap<>();
    for (SpeakerReport report : speakers) {
      IpAddress.tryParse(report.memberId().host())
          .ifPresent(host -> hosts.put(report.node(), host));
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
      // Add the addresses in the Node object, except in the IP family for which the speaker has
      // reported the main address. The kubelet may list a floating address that is only temporarily
      // on this node.
      node.addresses().stream()
          .filter(address -> host.filter(own -> own.family() == address.family()).isEmpty())
          .forEach(address -> add(address, node.name()));
    }
  }

  private void add(IpAddress address, String node) {
    holders.computeIfAbsent(address, unused -> new TreeSet<>()).add(node);
  }

  /**
   * Returns the nodes that have the address on an interface. Only these may announce it. An empty
   * set means that no node has the address, so there is no such restriction.
   */
  public Set<String> of(IpAddress address) {
    return holders.getOrDefault(address, Set.of());
  }
}
