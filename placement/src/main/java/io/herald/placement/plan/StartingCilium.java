package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps addresses from moving to a node on which Cilium may not forward Services yet. After a
 * reboot, the agent reports that it is healthy before it has compiled and attached its eBPF
 * programs. A node that has just been dead is therefore treated like one whose service proxy is
 * down: it keeps its own addresses, and ranks lower for all others. Not thread-safe.
 */
final class StartingCilium {

  /** How long Cilium gets to attach its programs. That takes half a minute on a busy node. */
  private static final Duration START_TIME = Duration.ofMinutes(1);

  /** The time at which each node was last seen to be dead, as from {@link System#nanoTime}. */
  private final Map<String, Long> failedAt = new HashMap<>();

  /** Returns the snapshot in which the nodes whose Cilium may be starting have frozen rules. */
  ClusterSnapshot addTo(ClusterSnapshot snapshot, SpeakerRoster speakers, Plan plan, long now) {
    speakers.failedNodes().forEach(node -> failedAt.put(node, now));
    failedAt.values().removeIf(at -> now - at >= START_TIME.toNanos());
    if (failedAt.isEmpty()) {
      return snapshot;
    }
    Map<String, SpeakerReport> reports = new HashMap<>();
    speakers.live().forEach(report -> reports.put(report.node(), report));
    Map<String, Node> nodes = new HashMap<>(snapshot.nodes());
    for (String name : failedAt.keySet()) {
      if (DataPlane.of(name, reports).replacesKubeProxy()) {
        nodes.computeIfPresent(name, (same, node) -> frozen(node, plan.assignments().keySet()));
      }
    }
    return snapshot.withNodes(nodes);
  }

  private static Node frozen(Node node, Set<IpAddress> served) {
    return node.observed(
        node.failure(), node.links(), node.frozenRules().or(() -> Optional.of(served)));
  }
}
