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
import java.util.Optional;
import java.util.TreeMap;

/**
 * The sessions with one BGPPeer that a new configuration interrupts.
 *
 * @param nodes the nodes whose sessions these are; empty if the cluster's nodes are unknown
 */
public record SessionChange(String peer, SessionResets.Effect effect, List<String> nodes) {
  /** Compares two states of a cluster, each with the text of its ConfigMap {@code bgpextras}. */
  public static List<SessionChange> between(
      ClusterSnapshot snapshot, String extras, ClusterSnapshot then, String nextExtras) {
    List<Optional<Node>> nodes =
        snapshot.nodes().isEmpty()
            ? List.of(Optional.empty())
            : new TreeMap<>(snapshot.nodes()).values().stream().map(Optional::of).toList();
    Map<Map.Entry<String, SessionResets.Effect>, List<String>> names = new LinkedHashMap<>();
    for (Optional<Node> node : nodes) {
      for (var effect :
          SessionResets.between(peers(snapshot, node), extras, peers(then, node), nextExtras)
              .entrySet()) {
        names
            .computeIfAbsent(effect, unused -> new ArrayList<>())
            .addAll(node.map(Node::name).stream().toList());
      }
    }
    return names.entrySet().stream()
        .map(
            entry ->
                new SessionChange(
                    entry.getKey().getKey(), entry.getKey().getValue(), entry.getValue()))
        .toList();
  }

  private static List<BgpPeer> peers(ClusterSnapshot snapshot, Optional<Node> node) {
    return snapshot.configuration().stream()
        .flatMap(configuration -> configuration.bgp().peers().stream())
        .filter(
            peer ->
                node.isEmpty()
                    || peer.nodeSelectors().isEmpty()
                    || LabelSelector.anyMatches(peer.nodeSelectors(), node.get().labels()))
        .toList();
  }
}
