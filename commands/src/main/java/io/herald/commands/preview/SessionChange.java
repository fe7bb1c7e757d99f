package io.herald.commands.preview;

import io.herald.bgp.SessionResets;
import io.herald.model.config.BgpPeer;
import io.herald.model.meta.LabelSelector;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The BGP sessions with one BGPPeer that a new configuration would reset or close.
 *
 * @param nodes the nodes that have these sessions; empty if the cluster's nodes are unknown
 */
public record SessionChange(String peer, SessionResets.Effect effect, List<String> nodes) {
  /**
   * Returns the BGP sessions that would be reset or closed if the cluster changed from {@code
   * before} to {@code after}, with one entry for each peer and effect.
   *
   * @param extrasBefore the extra FRR configuration in the ConfigMap {@code bgpextras} before the
   *     change
   */
  public static List<SessionChange> between(
      ClusterSnapshot before, String extrasBefore, ClusterSnapshot after, String extrasAfter) {
    List<SessionChange> changes = new ArrayList<>();
    if (before.nodes().isEmpty()) {
      // Without Nodes, the peers' node selectors cannot be evaluated, so compare all peers.
      SessionResets.between(peers(before), extrasBefore, peers(after), extrasAfter)
          .forEach((peer, effect) -> changes.add(new SessionChange(peer, effect, List.of())));
      return changes;
    }
    record Interruption(String peer, SessionResets.Effect effect) {}
    Map<Interruption, List<String>> affectedNodes = new LinkedHashMap<>();
    for (Node node : new TreeMap<>(before.nodes()).values()) {
      SessionResets.between(peersOn(node, before), extrasBefore, peersOn(node, after), extrasAfter)
          .forEach(
              (peer, effect) ->
                  affectedNodes
                      .computeIfAbsent(new Interruption(peer, effect), unused -> new ArrayList<>())
                      .add(node.name()));
    }
    affectedNodes.forEach(
        (what, nodes) -> changes.add(new SessionChange(what.peer(), what.effect(), nodes)));
    return changes;
  }

  private static List<BgpPeer> peers(ClusterSnapshot snapshot) {
    return snapshot.configuration().map(config -> config.bgp().peers()).orElse(List.of());
  }

  private static List<BgpPeer> peersOn(Node node, ClusterSnapshot snapshot) {
    return peers(snapshot).stream()
        .filter(
            peer ->
                peer.nodeSelectors().isEmpty()
                    || LabelSelector.anyMatches(peer.nodeSelectors(), node.labels()))
        .toList();
  }
}
