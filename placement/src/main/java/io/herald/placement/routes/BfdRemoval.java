package io.herald.placement.routes;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Neighbors.PeerOfNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Turns BFD off on one node at a time when a BGPPeer's BFD profile is removed. Some routers, such
 * as FRR 8.4 and BIRD 2.0, reset a BGP session even if its BFD session ends in an orderly way. If
 * all nodes turned BFD off together, such a router would lose all routes at once. Not thread-safe.
 */
public final class BfdRemoval {
  /**
   * The minimum time between turning BFD off on one node and on the next. It is long enough for the
   * first node to report that the router has reset its BGP session.
   */
  private static final Duration MIN_STEP = Duration.ofSeconds(5);

  /**
   * The longest wait for a node's BGP session to come back before BFD is turned off on the next
   * node. It allows for BIRD, which refuses a neighbor for a minute after an error.
   */
  private static final Duration MAX_STEP = Duration.ofMinutes(2);

  private record Step(String node, long began) {}

  private final Map<String, Step> stepsByPeer = new HashMap<>();

  /**
   * Returns the BGP neighbors to send to the speakers now. These are the {@code wanted} ones,
   * except where a BGPPeer has a BFD profile in {@code published} and none in {@code wanted}. Its
   * nodes then keep the old profile, and later calls remove it from one node after the other.
   */
  public Neighbors stagger(Neighbors published, Neighbors wanted, Routers routers, long nanos) {
    List<PeerOfNodes> peers = new ArrayList<>();
    Map<String, BfdProfile> profiles = new LinkedHashMap<>();
    wanted.bfdProfiles().forEach(profile -> profiles.put(profile.name(), profile));
    for (PeerOfNodes next : wanted.peers()) {
      Optional<PeerOfNodes> waiting =
          published.peers().stream()
              .filter(old -> losesBfd(old.peer(), next.peer()))
              .findFirst()
              .map(old -> waiting(old, next, routers, nanos))
              .filter(nodes -> !nodes.nodes().isEmpty());
      if (waiting.isEmpty()) {
        stepsByPeer.remove(next.peer().name());
        peers.add(next);
        continue;
      }
      TreeSet<String> done = new TreeSet<>(next.nodes());
      done.removeAll(waiting.get().nodes());
      peers.addAll(List.of(new PeerOfNodes(next.peer(), done), waiting.get()));
      // Keep the published BFD profiles for the nodes that still use BFD. The user may have deleted
      // the BFDProfile together with the BGPPeer's reference to it.
      published.bfdProfiles().forEach(profile -> profiles.putIfAbsent(profile.name(), profile));
    }
    return new Neighbors(peers, List.copyOf(profiles.values()), wanted.extraConfiguration());
  }

  private static boolean losesBfd(BgpPeer old, BgpPeer next) {
    return old.name().equals(next.name())
        && old.bfdProfile().isPresent()
        && next.bfdProfile().isEmpty();
  }

  /**
   * Takes one step in turning BFD off node by node, and returns the BGPPeer with its old BFD
   * profile and the nodes that still use it. The next node is removed from that set once the
   * previous one has had time to restore its BGP session. A node whose session is down is removed
   * at once, since it has no routes to lose.
   */
  private PeerOfNodes waiting(PeerOfNodes old, PeerOfNodes next, Routers routers, long nanos) {
    String peer = next.peer().name();
    Predicate<String> isUp = node -> routers.runsOn(node) && routers.whyDown(node, peer).isEmpty();
    TreeSet<String> nodes = new TreeSet<>(old.nodes());
    nodes.removeIf(node -> !next.nodes().contains(node) || !isUp.test(node));
    Step last = stepsByPeer.get(peer);
    boolean due =
        last == null
            || nanos - last.began() >= (isUp.test(last.node()) ? MIN_STEP : MAX_STEP).toNanos();
    if (due && !nodes.isEmpty()) {
      stepsByPeer.put(peer, new Step(nodes.first(), nanos));
      nodes.remove(nodes.first());
    }
    return new PeerOfNodes(next.peer().withBfdProfile(old.peer().bfdProfile()), nodes);
  }
}
