package io.herald.placement.routes;

import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.Configuration;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Neighbors.PeerOfNodes;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Resolves the node selectors and password Secrets of the BGPPeers into a table of each node's BGP
 * neighbors, so that speakers can configure FRR without the Kubernetes API.
 */
public final class NeighborTable {
  private NeighborTable() {}

  /**
   * Returns the BGP neighbors of all nodes, with the BFD profiles and the extra FRR configuration.
   * A BGPPeer is left out if it selects no node, or if it needs a password and no usable one is
   * known.
   */
  public static Neighbors of(ClusterSnapshot snapshot, Passwords passwords, String extras) {
    BgpConfiguration bgp =
        snapshot.configuration().map(Configuration::bgp).orElse(BgpConfiguration.NONE);
    List<PeerOfNodes> peers =
        bgp.peers().stream()
            .flatMap(peer -> passwords.complete(peer).stream())
            .map(peer -> new PeerOfNodes(peer.withNodeSelectors(List.of()), nodes(peer, snapshot)))
            .filter(peer -> !peer.nodes().isEmpty())
            .sorted(Comparator.comparing(peer -> peer.peer().name()))
            .toList();
    return peers.isEmpty() ? Neighbors.NONE : new Neighbors(peers, bgp.bfdProfiles(), extras);
  }

  private static SortedSet<String> nodes(BgpPeer peer, ClusterSnapshot snapshot) {
    return snapshot.nodes().values().stream()
        .filter(node -> AnnouncingNodes.matches(peer.nodeSelectors(), node))
        .map(node -> node.name())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
