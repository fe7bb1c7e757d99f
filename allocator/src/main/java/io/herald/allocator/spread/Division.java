package io.herald.allocator.spread;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Backend.Share;
import io.herald.actors.spread.SpreadAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Divides one address among the nodes of its segment. Made for one pass. */
final class Division {
  private final Request request;
  private final SpreadNodes nodes;
  private final ClusterSnapshot snapshot;
  private final Optional<SpreadAddress> previous;
  private final Set<String> announcers;
  private final SortedMap<String, Backend> backends = new TreeMap<>();
  private final Set<String> verifiedNodes = new HashSet<>();

  /**
   * Finds the backends.
   *
   * @param announcers those of the request's announcers that are up
   * @param recentlyDown the nodes that may still come back with their connections
   */
  Division(
      Request request,
      Set<String> announcers,
      SortedMap<String, Segments.Port> ports,
      SpreadNodes nodes,
      ClusterSnapshot snapshot,
      Optional<SpreadAddress> previous,
      Set<String> recentlyDown) {
    this.request = request;
    this.announcers = announcers;
    this.nodes = nodes;
    this.snapshot = snapshot;
    this.previous = previous;
    IpAddress address = request.address();
    Map<String, Backend> before =
        previous.stream()
            .flatMap(entry -> entry.backends().stream())
            .collect(Collectors.toMap(Backend::node, backend -> backend));
    Set<MacAddress> macs =
        ports.values().stream().flatMap(port -> port.link().macs()).collect(Collectors.toSet());
    ports.forEach(
        (node, port) -> {
          Optional<IpAddress> nextHop = port.nextHop(address.family());
          if (nextHop.isPresent() && nodes.hasDataPath(node)) {
            String link = port.link().name();
            Backend last = before.get(node);
            // A node that seems down keeps its rules, since it may still announce the address.
            boolean up = nodes.isUp(node, address.family());
            boolean verified =
                up && last != null && last.pathVerified() && last.link().equals(link);
            if (verified || (up && nodes.isVerified(node, port.link(), address, macs))) {
              verifiedNodes.add(node);
            }
            Share share = up || recentlyDown.contains(node) ? idleShare(node) : Share.NONE;
            backends.put(node, new Backend(node, link, nextHop.get(), verified, share));
          }
        });
    // A node searches only on verified nodes, so the table that verifies it must verify the
    // announcers too.
    if (wasActive() || verifiedNodes.containsAll(announcers)) {
      backends.replaceAll(
          (node, each) ->
              new Backend(
                  node, each.link(), each.nextHop(), verifiedNodes.contains(node), each.share()));
    }
    before.forEach(
        (node, last) -> {
          if (recentlyDown.contains(node)) {
            backends.putIfAbsent(
                node, new Backend(node, last.link(), last.nextHop(), false, idleShare(node)));
          }
        });
  }

  private boolean wasActive() {
    return previous.filter(SpreadAddress::active).isPresent();
  }

  private Share idleShare(String node) {
    return request.mayHaveConnections(node, snapshot) ? Share.DRAINING : Share.NONE;
  }

  /** An announcer that cannot pass traffic to other nodes yet. */
  Optional<String> unverifiedAnnouncer() {
    return announcers.stream().filter(node -> !verifiedNodes.contains(node)).findFirst();
  }

  /** Whether a verified node has not confirmed its rules yet. */
  boolean isAnyLoading() {
    return backends.values().stream()
        .anyMatch(backend -> backend.pathVerified() && isLoading(backend.node()));
  }

  /** Until a node loads its verification, it resets connections that belong to other nodes. */
  private boolean isLoading(String node) {
    boolean hasShare =
        wasActive()
            && previous
                .flatMap(entry -> entry.backend(node))
                .filter(last -> last.share() == Share.ACTIVE)
                .isPresent();
    return !hasShare && !nodes.hasLoadedVerification(node, request.address());
  }

  /** Returns the table entry. While it is inactive, the buckets record who has connections. */
  SpreadAddress entry(boolean active) {
    Map<String, Integer> weights = active ? weights() : announcerWeights();
    List<Backend> all =
        backends.values().stream()
            .map(
                each ->
                    weights.containsKey(each.node())
                        ? new Backend(
                            each.node(),
                            each.link(),
                            each.nextHop(),
                            each.pathVerified(),
                            Share.ACTIVE)
                        : each)
            .toList();
    Set<String> holders =
        all.stream()
            .filter(Backend::mayHaveConnections)
            .map(Backend::node)
            .collect(Collectors.toSet());
    return new SpreadAddress(
        request.address(),
        active,
        request.services().stream().anyMatch(Service::clientAffinity),
        request.services().stream().mapToInt(Service::probePort).max().orElse(0),
        all,
        Buckets.assign(
            previous.map(SpreadAddress::buckets).orElse(Buckets.UNASSIGNED), weights, holders));
  }

  private Map<String, Integer> weights() {
    Map<String, Integer> ready = new HashMap<>();
    for (Backend backend : backends.values()) {
      int weight = backend.pathVerified() ? request.weight(backend.node(), snapshot) : 0;
      if (weight > 0) {
        ready.put(backend.node(), weight);
      }
    }
    // Without any ready pod, the announcer serves with its terminating pods.
    return ready.isEmpty()
        ? announcerWeights()
        : avoid(nodes::isDraining, avoid(this::isLoading, ready));
  }

  /** Leaves some nodes out, unless no others remain. */
  private static Map<String, Integer> avoid(
      Predicate<String> unwanted, Map<String, Integer> weights) {
    Map<String, Integer> others = new HashMap<>(weights);
    others.keySet().removeIf(unwanted);
    return others.isEmpty() ? weights : others;
  }

  private Map<String, Integer> announcerWeights() {
    return announcers.stream()
        .filter(backends::containsKey)
        .collect(Collectors.toMap(node -> node, node -> 1));
  }
}
