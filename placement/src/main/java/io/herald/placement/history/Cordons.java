package io.herald.placement.history;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Cordon;
import io.herald.model.snapshot.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the cordoned nodes, and the addresses that each has owned since it was cordoned, so that
 * placement can move those addresses to other nodes. A new allocator does not know this history and
 * treats every cordon as new. At worst, that causes one more hand-over, which breaks no connection.
 * Not thread-safe.
 */
public final class Cordons {

  private Map<String, Cordon> byNode = Map.of();

  /**
   * Returns the snapshot with a {@link Cordon} on each cordoned node, so that placement moves the
   * node's addresses away. A cordon is ignored unless the node has confirmed that its node rules
   * can pass packets to other nodes. Any move would otherwise cut open connections.
   */
  public ClusterSnapshot addTo(
      ClusterSnapshot snapshot, Plan plan, Collection<SpeakerReport> speakers) {
    Set<String> cordoned =
        snapshot.nodes().values().stream()
            .filter(Node::unschedulable)
            .map(Node::name)
            .collect(Collectors.toSet());
    byNode =
        cordoned.stream()
            .collect(Collectors.toMap(node -> node, node -> next(node, cordoned, plan)));
    if (cordoned.isEmpty()) {
      return snapshot;
    }
    Map<String, Node> nodes = new HashMap<>(snapshot.nodes());
    for (SpeakerReport speaker : speakers) {
      Cordon cordon = byNode.get(speaker.node());
      boolean mayKeepConnections =
          speaker.rings().stream().anyMatch(ring -> !ring.nodes().isEmpty());
      if (cordon != null && mayKeepConnections) {
        nodes.computeIfPresent(speaker.node(), (name, node) -> node.withCordon(cordon));
      }
    }
    return snapshot.withNodes(nodes);
  }

  private Cordon next(String node, Set<String> cordoned, Plan plan) {
    Optional<Cordon> before = Optional.ofNullable(byNode.get(node));
    Set<String> overlapping = new HashSet<>(cordoned);
    before.map(Cordon::overlapping).ifPresent(overlapping::addAll);
    return new Cordon(
        before.map(Cordon::addresses).orElse(plan.assignments().keySet()).stream()
            .filter(
                address ->
                    plan.assignment(address)
                        .flatMap(Assignment::lastOwner)
                        .filter(node::equals)
                        .isPresent())
            .collect(Collectors.toSet()),
        overlapping);
  }
}
