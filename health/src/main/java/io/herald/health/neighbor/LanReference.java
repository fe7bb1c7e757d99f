package io.herald.health.neighbor;

import io.herald.health.neighbor.KernelNeighborTable.Neighbor;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the hosts to probe in order to find out whether this node still has a network when
 * another node has gone silent. Local pods and virtual machines answer even without a network. So
 * only hosts on the interfaces that lead to the silent node count, and only the router if those
 * interfaces have one.
 */
public final class LanReference {

  private static final KernelNeighborTable NEIGHBORS =
      new KernelNeighborTable(Path.of("/proc/net"));

  private LanReference() {}

  /**
   * Returns the ARP or NDP paths to the hosts whose answer would show that this node is not cut
   * off. The hosts come from the kernel's routes and ARP table.
   *
   * @param silent the node that has stopped answering
   * @param self this node's address, to which the other speakers connect
   * @param own this node's interfaces
   */
  public static List<NeighborPath> paths(NodeIdentity silent, IpAddress self, List<Link> own) {
    return paths(silent, self, own, NEIGHBORS.neighbors());
  }

  static List<NeighborPath> paths(
      NodeIdentity silent, IpAddress self, List<Link> own, List<Neighbor> neighbors) {
    List<Neighbor> others = neighbors.stream().filter(host -> !silent.has(host.address())).toList();
    List<Link> toward = own.stream().filter(link -> leadsTo(silent, self, link)).toList();
    if (toward.isEmpty()) {
      // Probe the default gateways on all interfaces, because no interface leads directly to the
      // silent node. The speakers then communicate through a tunnel, which runs over the default
      // route.
      return paths(silent, own, others.stream().filter(Neighbor::router).toList());
    }
    Set<String> names = toward.stream().map(Link::name).collect(Collectors.toSet());
    List<Neighbor> near = others.stream().filter(host -> names.contains(host.link())).toList();
    List<Neighbor> routers = near.stream().filter(Neighbor::router).toList();
    return paths(silent, toward, routers.isEmpty() ? near : routers);
  }

  private static boolean leadsTo(NodeIdentity silent, IpAddress self, Link link) {
    return link.subnets().stream().anyMatch(subnet -> subnet.address().equals(self))
        || silent.paths(List.of(link)).stream().anyMatch(NeighborPath::sharesSubnet);
  }

  private static List<NeighborPath> paths(
      NodeIdentity silent, List<Link> links, List<Neighbor> hosts) {
    return hosts.stream()
        .flatMap(
            host ->
                links.stream()
                    .filter(link -> link.carrier() && link.name().equals(host.link()))
                    .flatMap(link -> silent.pathTo(host.address(), link).stream()))
        .distinct()
        .toList();
  }
}
