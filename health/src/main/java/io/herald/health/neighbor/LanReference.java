package io.herald.health.neighbor;

import io.herald.health.neighbor.KernelNeighborTable.Neighbor;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the hosts whose response shows that this node is not isolated. Local pods and virtual
 * machines respond even without a network. So only hosts on the interfaces toward the silent node
 * count, and only the router if there is one.
 */
public final class LanReference {

  private static final KernelNeighborTable NEIGHBORS =
      new KernelNeighborTable(Path.of("/proc/net"));

  private LanReference() {}

  /** Returns the paths to those of the kernel's neighbors that can serve as the reference. */
  public static List<NeighborPath> paths(NodeIdentity silent, IpAddress self, List<Link> own) {
    return paths(silent, self, own, NEIGHBORS.neighbors());
  }

  /** {@code self} is the address that the other speakers connect to. */
  static List<NeighborPath> paths(
      NodeIdentity silent, IpAddress self, List<Link> own, List<Neighbor> neighbors) {
    List<Neighbor> others = neighbors.stream().filter(host -> !silent.has(host.address())).toList();
    List<Link> toward = own.stream().filter(link -> leadsTo(silent, self, link)).toList();
    if (toward.isEmpty()) {
      // The speakers communicate through a tunnel, which runs over the default route.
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
