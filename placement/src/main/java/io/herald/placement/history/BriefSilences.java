package io.herald.placement.history;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a brief silence of a node from moving the addresses that depend on its pods. The speakers
 * mark a silent node's pods as not ready at once, and as ready when it returns. Meanwhile, the node
 * is among the Service's {@link Endpoints#toleratedNodes}. If it is really dead, a standby takes
 * over as usual. Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class BriefSilences {

  /** How long the EndpointSlices may need to show the pods of a node that has returned as ready. */
  static final Duration RECOVERY_TIME = Duration.ofSeconds(5);

  /** How long a node is tolerated without a ready pod, however often it falls silent. */
  static final Duration LIMIT = Duration.ofSeconds(15);

  /** For each Service, the tolerated nodes with the time from which {@link #LIMIT} counts. */
  private Map<ServiceKey, Map<String, Long>> tolerated = Map.of();

  private Optional<ClusterSnapshot> last = Optional.empty();

  /**
   * Returns the snapshot with the tolerated nodes added.
   *
   * @param self the node whose speaker has the view
   */
  public ClusterSnapshot addTo(
      ClusterSnapshot snapshot, Plan plan, NodeView view, String self, long now) {
    Set<String> interrupted = interrupted(view, self, now);
    Map<ServiceKey, Map<String, Long>> next = new HashMap<>();
    for (String node : interrupted) {
      for (Service service : snapshot.services().values()) {
        if (service.localTrafficOnly() || service.prefersSameNode()) {
          toleratedSince(service, node, snapshot.endpointsOf(service.key()), plan, now)
              .ifPresent(
                  since ->
                      next.computeIfAbsent(service.key(), key -> new HashMap<>()).put(node, since));
        }
      }
    }
    tolerated = next;
    last = Optional.of(snapshot);
    if (tolerated.isEmpty()) {
      return snapshot;
    }

    Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
    tolerated.forEach(
        (service, nodes) ->
            endpoints.put(service, snapshot.endpointsOf(service).tolerating(nodes.keySet())));
    return snapshot.withChangedEndpoints(endpoints);
  }

  /** Returns whether a node is tolerated, so that a later snapshot may differ by time alone. */
  public boolean toleratesAny() {
    return !tolerated.isEmpty();
  }

  /**
   * Returns the nodes that are silent or have just returned. If that applies to all watched nodes,
   * this node may have been the silent one.
   */
  private static Set<String> interrupted(NodeView view, String self, long now) {
    Set<String> nodes =
        new HashSet<>(
            view.names(
                entry ->
                    entry.status() == NodeStatus.NODE_DOWN
                        || (entry.status() != NodeStatus.UNKNOWN
                            && now - entry.since() < RECOVERY_TIME.toNanos())));
    if (!view.watched().isEmpty() && nodes.containsAll(view.watched())) {
      nodes.add(self);
    }
    return nodes;
  }

  private Optional<Long> toleratedSince(
      Service service, String node, Endpoints endpoints, Plan plan, long now) {
    Optional<Long> since =
        Optional.ofNullable(tolerated.getOrDefault(service.key(), Map.of()).get(node));
    if (endpoints.unreadyNodes().contains(node)) {
      return wasReady(service, node, plan)
          ? Optional.of(now)
          : since.filter(at -> now - at < LIMIT.toNanos());
    }

    // A node whose pods are ready again stays tolerated, because LocalTraffic has yet to verify it.
    return since.filter(at -> endpoints.readyNodes().contains(node));
  }

  /** Returns whether the node had a ready pod until now. A new allocator knows only the plan. */
  private boolean wasReady(Service service, String node, Plan plan) {
    return last.map(before -> before.endpointsOf(service.key()))
        .map(before -> before.readyNodes().contains(node) || before.toleratedNodes().contains(node))
        .orElseGet(
            () ->
                service.ingress().stream()
                    .flatMap(address -> plan.assignment(address).stream())
                    .anyMatch(planned -> planned.isOwnedBy(node)));
  }
}
