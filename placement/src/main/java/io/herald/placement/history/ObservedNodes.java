package io.herald.placement.history;

import io.herald.model.net.Link;
import io.herald.model.report.ServiceProxies;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.FrozenRules;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds what the speakers have observed about each node, such as its interfaces and failed health
 * checks, to the Nodes in the API server's snapshot. Not thread-safe.
 */
public final class ObservedNodes {

  /**
   * The last known network interfaces of each node. They are kept for as long as the Node exists,
   * so that the allocator still knows a subnet after the last speaker in it has stopped.
   */
  private final Map<String, List<Link>> links = new HashMap<>();

  private final NetworkGrace grace = new NetworkGrace();
  private final ProxyOutages proxies = new ProxyOutages();

  /**
   * Returns the snapshot in which each Node has its failed health check, its last known interfaces
   * and, if its service proxy is down, the state of its forwarding rules. A {@code
   * NetworkUnavailable} condition that has only just appeared is removed.
   *
   * @param reported the interfaces in the speakers' reports, by node
   * @param speakers the reports of the live speakers
   * @param now the time, as from {@link System#nanoTime}
   */
  public ClusterSnapshot addTo(
      ClusterSnapshot snapshot,
      Map<String, List<Link>> reported,
      Map<String, NodeFailure> failures,
      Collection<SpeakerReport> speakers,
      long now) {
    links.putAll(reported);
    links.keySet().retainAll(snapshot.nodes().keySet());
    grace.retain(snapshot.nodes().keySet());
    Map<String, FrozenRules> frozen = proxies.update(snapshot, ServiceProxies.of(speakers), now);
    Map<String, Node> nodes = new HashMap<>(snapshot.nodes());
    nodes.replaceAll(
        (name, node) ->
            grace
                .apply(node, now)
                .observed(
                    Optional.ofNullable(failures.get(name)),
                    links.getOrDefault(name, List.of()),
                    Optional.ofNullable(frozen.get(name))));
    return snapshot.withNodes(nodes);
  }
}
