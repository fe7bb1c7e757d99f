package io.herald.model.routing;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The BGP neighbors of all nodes, and the BFD profiles for their sessions.
 *
 * @param extraConfiguration the operator's raw FRR configuration for every node; may be empty
 */
public record Neighbors(
    List<PeerOfNodes> peers, List<BfdProfile> bfdProfiles, String extraConfiguration) {

  public static final Neighbors NONE = new Neighbors(List.of(), List.of(), "");

  /**
   * A BGP neighbor, and the nodes that open a session with it.
   *
   * @param peer the neighbor, with its password in place of any reference to a Secret
   */
  public record PeerOfNodes(BgpPeer peer, SortedSet<String> nodes) {

    public PeerOfNodes {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }
  }

  public Neighbors {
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
