package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Delays the move of an address that follows its pods. When the owner has no pod of the Service,
 * the address moves only to a node that has had one for {@link #STABILIZATION_TIMEOUT} since then.
 * So a pod's restart, a rollout or a briefly failing readiness probe moves nothing. Not
 * thread-safe.
 */
final class StablePods {

  /**
   * How long a Service's pods must have been on other nodes than the owner before the address
   * follows them. This is longer than most pods take to restart, and longer than it takes to detect
   * a dead node.
   */
  static final Duration STABILIZATION_TIMEOUT = Duration.ofSeconds(10);

  private Map<IpAddress, Map<String, Long>> since = Map.of();
  private final Map<IpAddress, String> avoided = new HashMap<>();

  /**
   * Records, for each address whose owner lacks a pod of its Service, which other nodes have one.
   */
  void update(Map<IpAddress, Set<String>> nodesWithLocalPods, long nanos) {
    Map<IpAddress, Map<String, Long>> next = new HashMap<>();
    nodesWithLocalPods.forEach(
        (address, nodes) -> {
          Map<String, Long> before = since.getOrDefault(address, Map.of());
          next.put(
              address,
              nodes.stream()
                  .collect(
                      Collectors.toMap(node -> node, node -> before.getOrDefault(node, nanos))));
        });
    since = next;
    avoided
        .keySet()
        .removeIf(
            address -> !next.getOrDefault(address, Map.of()).containsKey(avoided.get(address)));
  }

  /**
   * Keeps an address from returning to a node through which its Service did not answer. The node
   * does not count as stable until the pods move or the node's speaker restarts.
   */
  void avoid(IpAddress address, String node) {
    avoided.put(address, node);
  }

  /**
   * Returns, for each address whose owner lacks a pod of its Service, the nodes that have had one
   * throughout the last {@link #STABILIZATION_TIMEOUT}.
   */
  Map<IpAddress, Set<String>> stablePodNodes(long nanos) {
    Map<IpAddress, Set<String>> stable = new HashMap<>();
    since.forEach(
        (address, nodes) ->
            stable.put(
                address,
                nodes.entrySet().stream()
                    .filter(node -> nanos - node.getValue() >= STABILIZATION_TIMEOUT.toNanos())
                    .map(Map.Entry::getKey)
                    .filter(node -> !node.equals(avoided.get(address)))
                    .collect(Collectors.toSet())));
    return stable;
  }
}
