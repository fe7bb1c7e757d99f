package io.herald.actors.routing;

import io.herald.actors.config.BfdProfile;
import io.herald.actors.config.BgpPeer;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The BGP neighbours of all nodes.
 *
 * @param extraConfiguration raw FRR configuration for every node; may be empty
 */
public record Neighbours(
    List<PeerOfNodes> peers, List<BfdProfile> bfdProfiles, String extraConfiguration) {

  public static final Neighbours NONE = new Neighbours(List.of(), List.of(), "");

  /**
   * A neighbour and the nodes that have it.
   *
   * @param peer the neighbour, with its password instead of the name of a Secret
   */
  public record PeerOfNodes(BgpPeer peer, SortedSet<String> nodes) {

    public PeerOfNodes {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }
  }

  public Neighbours {
    peers = List.copyOf(peers);
    bfdProfiles = List.copyOf(bfdProfiles);
  }

  public List<BgpPeer> of(String node) {
    return peers.stream()
        .filter(peer -> peer.nodes().contains(node))
        .map(PeerOfNodes::peer)
        .toList();
  }
}
