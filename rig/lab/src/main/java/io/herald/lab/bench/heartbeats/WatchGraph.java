package io.herald.lab.bench.heartbeats;

import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.WatchPlan;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Which nodes watch which other nodes in a cluster.
 *
 * @param peers the watched peers, by watching node
 */
record WatchGraph(Map<InetSocketAddress, PeerSet> peers) {

  static WatchGraph ofEveryone(Set<InetSocketAddress> nodes) {
    var peers = new LinkedHashMap<InetSocketAddress, PeerSet>();
    for (var node : nodes) {
      var others = new HashSet<>(nodes);
      others.remove(node);
      peers.put(node, PeerSet.watchAll(others));
    }
    return new WatchGraph(peers);
  }

  /**
   * Builds the graph with the rules for clusters of more than a dozen nodes, regardless of this
   * cluster's size.
   *
   * @param address maps a node's name to its address
   */
  static WatchGraph of(
      Plan plan, Set<InetSocketAddress> nodes, Function<String, InetSocketAddress> address) {
    var watching = new WatchPlan(1, WatchPlan.DEFAULTS.depth(), WatchPlan.DEFAULTS.ring());
    List<List<InetSocketAddress>> candidates =
        plan.assignments().values().stream()
            .map(Assignment::candidates)
            .map(list -> list.stream().map(Candidate::node).map(address).toList())
            .distinct()
            .toList();
    var peers = new LinkedHashMap<InetSocketAddress, PeerSet>();
    nodes.forEach(node -> peers.put(node, watching.peersOf(node, nodes, Set.of(), candidates)));
    return new WatchGraph(peers);
  }

  /** Whether heartbeats flow between the two: one watches the other. */
  private boolean areLinked(InetSocketAddress one, InetSocketAddress other) {
    return watches(one, other) || watches(other, one);
  }

  boolean watches(InetSocketAddress node, InetSocketAddress other) {
    return peers.get(node).watched().contains(other);
  }

  /** The number of nodes with which a node exchanges heartbeats. */
  long links(InetSocketAddress node) {
    return peers.keySet().stream().filter(other -> areLinked(node, other)).count();
  }

  long medianLinks() {
    return peers.keySet().stream().map(this::links).sorted().toList().get(peers.size() / 2);
  }

  /** The node with the most links. */
  InetSocketAddress busiest() {
    return peers.keySet().stream().max(Comparator.comparingLong(this::links)).orElseThrow();
  }
}
