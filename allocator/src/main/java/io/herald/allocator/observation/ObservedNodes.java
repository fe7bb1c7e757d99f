package io.herald.allocator.observation;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** Adds what the speakers know about each node to the snapshot. Not thread-safe. */
public final class ObservedNodes {

  /** Kept while the Node exists, so that a subnet is not forgotten with its last speaker. */
  private final Map<String, List<Link>> links = new HashMap<>();

  private final NetworkGrace grace = new NetworkGrace();
  private final KubeProxyOutages kubeProxies = new KubeProxyOutages();
  private final LongSupplier nanoTime;

  public ObservedNodes() {
    this(System::nanoTime);
  }

  public ObservedNodes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * The snapshot with each Node's failed check, frozen rules and last known interfaces, and without
   * a brief {@code NetworkUnavailable}.
   *
   * @param reported the interfaces in the speakers' reports, by node
   * @param speakers the reports of the live speakers
   */
  public ClusterSnapshot addTo(
      ClusterSnapshot snapshot,
      Map<String, List<Link>> reported,
      Map<String, NodeFailure> failures,
      Collection<SpeakerReport> speakers) {
    links.putAll(reported);
    links.keySet().retainAll(snapshot.nodes().keySet());
    grace.retain(snapshot.nodes().keySet());
    Map<String, Set<IpAddress>> frozen = kubeProxies.update(snapshot, speakers);
    long now = nanoTime.getAsLong();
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
