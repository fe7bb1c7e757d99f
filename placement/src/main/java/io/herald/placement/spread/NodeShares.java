package io.herald.placement.spread;

import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.SpreadAddress;
import io.herald.placement.owners.SpreadEligibility;
import java.util.ArrayList;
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
import java.util.stream.Stream;

/**
 * Decides which nodes get new connections of one spread address, and which only keep their open
 * ones. From that, it builds the address's entry in the table from which the speakers build their
 * nftables rules for spreading. Each run of {@link SpreadPlanner} creates its own instances.
 */
final class NodeShares {
  private final SpreadRequest request;
  private final SpreadNodes nodes;
  private final ClusterSnapshot snapshot;
  private final Optional<SpreadAddress> previous;
  private final Set<String> announcers;
  private final SortedMap<String, Backend> backends = new TreeMap<>();
  private final Map<String, SpreadEligibility.Target> eligible;

  /**
   * Determines which nodes may still have open connections to the address.
   *
   * @param announcers the nodes that announce the address and are up
   * @param previous the address's current entry in the table of spread addresses
   * @param mayStillReturn tests whether a node that packets cannot reach may still return with its
   *     connections
   */
  NodeShares(
      SpreadRequest request,
      Set<String> announcers,
      VerifiedPaths paths,
      SpreadNodes nodes,
      ClusterSnapshot snapshot,
      Optional<SpreadAddress> previous,
      Predicate<String> mayStillReturn) {
    this.request = request;
    this.announcers = announcers;
    this.nodes = nodes;
    this.snapshot = snapshot;
    this.previous = previous;
    IpFamily family = request.address().family();
    backends.putAll(paths.backends());
    eligible = new TreeMap<>(nodes.eligible(request));
    backends.forEach(
        (node, backend) ->
            eligible.computeIfPresent(
                node,
                (unused, standing) -> standing.links().includes(backend.link()) ? standing : null));
    Set<String> withConnections = new HashSet<>();
    for (Backend last : previous.map(SpreadAddress::backends).orElse(List.of())) {
      if (last.mayHaveConnections()) {
        withConnections.add(last.node());
      }
      if (!nodes.isUp(last.node(), family) && mayStillReturn.test(last.node())) {
        backends.putIfAbsent(last.node(), last.with(Backend.Verification.PENDING));
      }
    }
    boolean cutOff = announcers.stream().allMatch(paths::hasFailed);
    backends.replaceAll(
        (node, backend) -> {
          boolean reachable = nodes.isUp(node, family) && !paths.hasFailed(node) && !cutOff;
          boolean holds =
              reachable
                  ? withConnections.contains(node) || eligible.containsKey(node)
                  : withConnections.contains(node) && mayStillReturn.test(node);
          return backend.with(
              holds && request.mayHaveConnections(node, snapshot) ? Share.DRAINING : Share.NONE);
        });
  }

  private boolean wasActive() {
    return previous.filter(SpreadAddress::active).isPresent();
  }

  /**
   * Returns the sorted names of the nodes that are allowed to announce the address, and so may get
   * a share of its connections if packets can be passed to them.
   */
  Set<String> eligible() {
    return eligible.keySet();
  }

  /**
   * Returns whether it is still unknown if packets can be passed to the node, because the node is
   * down, has not loaded the address's nftables rules, or has no probe results yet.
   */
  boolean isPending(String node) {
    return backends.containsKey(node)
        && backends.get(node).verification() == Backend.Verification.PENDING;
  }

  /**
   * Returns whether spreading the address should still wait for some node. Either probes have yet
   * to show that packets can be passed to that node, or it has yet to confirm that it has loaded
   * the nftables rules that follow from their success.
   */
  boolean isAnyLoading() {
    return eligible().stream().anyMatch(this::isPending)
        || backends.values().stream()
            .anyMatch(backend -> backend.pathVerified() && isLoading(backend.node()));
  }

  /**
   * Returns whether the node gets no connections of the spread address yet, and has not confirmed
   * that it has loaded the nftables rules that let it pass packets to other nodes. Without those
   * rules, it would reset TCP connections that belong to other nodes, and would not look for UDP
   * flows on them.
   */
  private boolean isLoading(String node) {
    boolean hasShare =
        wasActive()
            && previous
                .flatMap(entry -> entry.backend(node))
                .filter(last -> last.share() == Share.ACTIVE)
                .isPresent();
    return !hasShare && !nodes.hasLoadedVerification(node, request.address());
  }

  /**
   * Returns the address's entry for the table of spread addresses.
   *
   * @param active whether new connections are spread. If not, the entry assigns all hash buckets to
   *     the announcing nodes. Once spreading starts, the buckets' new owners then know where the
   *     older connections are
   */
  SpreadAddress entry(boolean active) {
    Map<String, Integer> weights = active ? weights() : announcerWeights();
    List<Backend> all =
        backends.values().stream()
            .map(
                backend ->
                    weights.containsKey(backend.node()) ? backend.with(Share.ACTIVE) : backend)
            .toList();
    Set<String> withConnections =
        all.stream()
            .filter(Backend::mayHaveConnections)
            .map(Backend::node)
            .collect(Collectors.toSet());
    return new SpreadAddress(
        request.address(),
        active,
        request.services().stream().anyMatch(Service::clientAffinity),
        request.probePort(snapshot),
        request.ports(),
        true,
        all,
        Buckets.assign(
            previous.map(this::withReplacements).orElse(Buckets.UNASSIGNED),
            weights,
            withConnections));
  }

  /**
   * Returns the list of nodes for each hash bucket of a spread address, with a replacement appended
   * where the bucket's first node is down. The speakers already send that bucket's new connections
   * to the replacement, without waiting for the allocator. It must be listed so that later packets
   * of those connections still find it.
   */
  private List<List<String>> withReplacements(SpreadAddress entry) {
    Set<String> skipped =
        entry.backends().stream()
            .map(Backend::node)
            .filter(node -> nodes.isSkipped(node, entry.address().family()))
            .collect(Collectors.toSet());
    List<List<String>> lists = new ArrayList<>(entry.buckets());
    for (int bucket = 0; bucket < lists.size(); bucket++) {
      List<String> listed = lists.get(bucket);
      if (!listed.isEmpty() && skipped.contains(listed.get(0))) {
        Stream<String> replacement =
            entry.succession(bucket).stream()
                .filter(Backend::isActive)
                .map(Backend::node)
                .filter(node -> !skipped.contains(node))
                .limit(1);
        lists.set(
            bucket,
            Stream.concat(listed.stream(), replacement)
                .distinct()
                .limit(Buckets.MAX_NODES)
                .toList());
      }
    }
    return lists;
  }

  private Map<String, Integer> weights() {
    Map<String, Integer> ready = new HashMap<>();
    for (Backend backend : backends.values()) {
      boolean usable =
          backend.verification() == Backend.Verification.VERIFIED
              && eligible.containsKey(backend.node());
      int weight = usable ? request.weight(backend.node(), snapshot) : 0;
      if (weight > 0) {
        ready.put(backend.node(), weight);
      }
    }
    // If no usable node has a ready pod, give all connections to the announcing nodes, which serve
    // them with terminating pods. Otherwise prefer the nodes that have loaded their nftables rules,
    // and among them those that placement prefers, such as nodes that are not being drained.
    return ready.isEmpty()
        ? announcerWeights()
        : avoid(node -> !eligible.get(node).preferred(), avoid(this::isLoading, ready));
  }

  /**
   * Returns the weights without the {@code unwanted} nodes, or all weights if no node would remain.
   */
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
