package io.herald.model.routing;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.Cidr;
import io.herald.model.table.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The BGP neighbors of all nodes, and all addresses that are announced to them. The allocator
 * replicates this value, and each speaker derives its own node's configuration from it.
 */
public record Routing(Neighbors neighbors, List<RoutedAddress> addresses) {

  public static final Routing NONE = new Routing(Neighbors.NONE, List.of());

  public Routing {
    addresses = List.copyOf(addresses);
  }

  public static Routing from(Table<Neighbors, RoutedAddress> table) {
    return new Routing(table.shared(), table.entries());
  }

  public Table<Neighbors, RoutedAddress> toTable() {
    return new Table<>(neighbors, addresses);
  }

  /**
   * Returns the BGP neighbors and routes of one node, or {@link NodeRouting#NONE} if the node has
   * no neighbor.
   */
  public NodeRouting of(String node) {
    List<BgpPeer> peers = neighbors.of(node);
    Set<String> profiles =
        peers.stream()
            .map(BgpPeer::bfdProfile)
            .flatMap(Optional::stream)
            .collect(Collectors.toSet());
    List<BfdProfile> used =
        neighbors.bfdProfiles().stream()
            .filter(profile -> profiles.contains(profile.name()))
            .toList();
    return peers.isEmpty()
        ? NodeRouting.NONE
        : new NodeRouting(peers, used, routes(node, peers), neighbors.extraConfiguration());
  }

  private List<Route> routes(String node, Collection<BgpPeer> peers) {
    NodeRoutes routes = new NodeRoutes(peers);
    for (RoutedAddress routed : addresses) {
      for (Offer offer : routed.offers()) {
        if (offer.nodes().contains(node)) {
          Cidr subnet = new Cidr(routed.address(), offer.prefixLength());
          routes.add(new Cidr(subnet.network(), offer.prefixLength()), offer);
        }
      }
    }
    return routes.all();
  }
}
