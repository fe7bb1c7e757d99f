package io.herald.lab.bench.scale;

import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Plan;
import io.herald.health.hello.PeerSet;
import io.herald.health.hello.WatchPlan;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Who watches whom in a cluster.
 *
 * @param peers by the node that watches
 */
record WatchGraph(Map<InetSocketAddress, PeerSet> peers) {

  /** All watch all. */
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
   * As a cluster of more than a dozen nodes does, whatever the size of this one.
   *
   * @param address of a node, by its name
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

  /** Whether hellos flow between the two: one watches the other. */
  private boolean areLinked(InetSocketAddress one, InetSocketAddress other) {
    return watches(one, other) || watches(other, one);
  }

  /** Whether the one judges the other. */
  boolean watches(InetSocketAddress node, InetSocketAddress other) {
    return peers.get(node).watched().contains(other);
  }

  /** With how many others a node exchanges hellos. */
  long links(InetSocketAddress node) {
    return peers.keySet().stream().filter(other -> areLinked(node, other)).count();
  }

  /** The median of all nodes' links. */
  long medianLinks() {
    return peers.keySet().stream().map(this::links).sorted().toList().get(peers.size() / 2);
  }

  /** The node with the most links. */
  InetSocketAddress busiest() {
    return peers.keySet().stream().max(Comparator.comparingLong(this::links)).orElseThrow();
  }
}
