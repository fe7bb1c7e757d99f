package io.herald.allocator.observation;

import io.herald.model.snapshot.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Ignores a brief {@code NetworkUnavailable}. Calico sets that condition whenever its pod is
 * replaced, while the node goes on forwarding. A node that really stops forwarding fails the
 * forwarding check sooner. Not thread-safe.
 */
final class NetworkGrace {
  /** Long enough to pull and start the network plug-in's next pod. */
  static final Duration GRACE = Duration.ofMinutes(2);

  /** The nodes whose network has worked before. A new node gets no grace period. */
  private final Set<String> wasAvailable = new HashSet<>();

  private final Map<String, Long> unavailableSince = new HashMap<>();

  /** Returns the node without the condition, if the condition was set only recently. */
  Node apply(Node node, long nanos) {
    if (!node.networkUnavailable()) {
      wasAvailable.add(node.name());
      unavailableSince.remove(node.name());
      return node;
    }
    long since = unavailableSince.computeIfAbsent(node.name(), unused -> nanos);
    return wasAvailable.contains(node.name()) && nanos - since < GRACE.toNanos()
        ? node.withNetworkAvailable()
        : node;
  }

  void retain(Set<String> nodes) {
    wasAvailable.retainAll(nodes);
    unavailableSince.keySet().retainAll(nodes);
  }
}
