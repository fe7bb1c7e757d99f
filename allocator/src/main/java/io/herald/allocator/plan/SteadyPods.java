package io.herald.allocator.plan;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks how long other nodes have had pods that an address's owner lacks, so that no address moves
 * because of a restart, a rollout or a failing probe. Not thread-safe.
 */
final class SteadyPods {

  /** Longer than most pods take to restart, and longer than detecting a dead node takes. */
  static final Duration STABILIZATION_TIMEOUT = Duration.ofSeconds(10);

  private Map<IpAddress, Map<String, Long>> since = Map.of();

  /** Records which nodes have pods that the addresses' owners lack. */
  void update(Map<IpAddress, Set<String>> nodesWithLocalPods, long nanos) {
    Map<IpAddress, Map<String, Long>> now = new HashMap<>();
    nodesWithLocalPods.forEach(
        (address, nodes) -> {
          Map<String, Long> before = since.getOrDefault(address, Map.of());
          now.put(
              address,
              nodes.stream()
                  .collect(
                      Collectors.toMap(node -> node, node -> before.getOrDefault(node, nanos))));
        });
    since = now;
  }

  /** Returns the nodes that have had these pods for long enough. */
  Map<IpAddress, Set<String>> stablePodNodes(long nanos) {
    Map<IpAddress, Set<String>> stable = new HashMap<>();
    since.forEach(
        (address, nodes) ->
            stable.put(
                address,
                nodes.entrySet().stream()
                    .filter(node -> nanos - node.getValue() >= STABILIZATION_TIMEOUT.toNanos())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet())));
    return stable;
  }
}
