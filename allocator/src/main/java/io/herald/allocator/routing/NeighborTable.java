package io.herald.allocator.routing;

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

/** Works out which node has which neighbor, so that no node needs the Kubernetes API. Pure. */
final class NeighborTable {
  private NeighborTable() {}

  /** Returns all neighbors except those whose password is unknown or unusable. */
  static Neighbors of(ClusterSnapshot snapshot, Passwords passwords, String extras) {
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
