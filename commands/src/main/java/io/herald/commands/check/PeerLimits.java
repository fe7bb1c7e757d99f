package io.herald.commands.check;

import io.herald.bgp.PeerRefusal;
import io.herald.bgp.PeerRules;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Warns about BGP peers that are valid, but that FRR cannot use together on one node, or that
 * combine graceful restart with BFD.
 */
final class PeerLimits {

  private PeerLimits() {}

  static List<ConfigurationProblem> of(Map<BgpPeer, ObjectRef> peers, Collection<Node> nodes) {
    Map<String, PeerRefusal> conflicts = new TreeMap<>();
    groups(peers.keySet(), nodes).forEach(group -> conflicts.putAll(PeerRules.conflicts(group)));
    List<ConfigurationProblem> problems = new ArrayList<>();
    peers.forEach(
        (peer, object) -> {
          PeerRefusal conflict = conflicts.get(peer.name());
          if (conflict != null) {
            problems.add(
                ConfigurationProblem.warning(
                    object,
                    "",
                    "gets no session on a node that has both peers: " + conflict.description(),
                    conflict.fix()));
          }
          if (peer.gracefulRestart() && peer.bfdProfile().isPresent()) {
            problems.add(
                ConfigurationProblem.warning(
                    object,
                    "spec.enableGracefulRestart",
                    "is combined with bfdProfile, so an FRR router briefly drops the routes when the node's FRR restarts",
                    "remove one of the two"));
          }
        });
    return problems;
  }

  /**
   * Returns each combination of peers that would be configured together on a node. If no Nodes are
   * known, peers are grouped if they have the same node selectors, and a peer without selectors is
   * in every group.
   */
  private static Stream<List<BgpPeer>> groups(Collection<BgpPeer> peers, Collection<Node> nodes) {
    if (nodes.isEmpty()) {
      return peers.stream()
          .map(BgpPeer::nodeSelectors)
          .distinct()
          .map(selectors -> peers.stream().filter(peer -> overlaps(peer, selectors)).toList());
    }
    return nodes.stream()
        .map(node -> peers.stream().filter(peer -> selects(peer, node)).toList())
        .distinct();
  }

  private static boolean overlaps(BgpPeer peer, List<LabelSelector> selectors) {
    return peer.nodeSelectors().isEmpty()
        || (!selectors.isEmpty() && peer.nodeSelectors().containsAll(selectors));
  }

  private static boolean selects(BgpPeer peer, Node node) {
    return peer.nodeSelectors().isEmpty()
        || LabelSelector.anyMatches(peer.nodeSelectors(), node.labels());
  }
}
