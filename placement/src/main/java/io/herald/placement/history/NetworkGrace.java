package io.herald.placement.history;

import io.herald.model.snapshot.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Ignores a Node's condition {@code NetworkUnavailable} until it has lasted for {@link #GRACE}.
 * Calico sets that condition whenever its pod is replaced, although the node goes on forwarding. A
 * node that really stops forwarding is detected much sooner by the speakers' own probes. Not
 * thread-safe.
 */
final class NetworkGrace {
  /**
   * How long {@code NetworkUnavailable} is ignored. This is long enough to pull and start the
   * network plugin's next pod.
   */
  static final Duration GRACE = Duration.ofMinutes(2);

  /**
   * The nodes that this allocator has seen without {@code NetworkUnavailable}. Only these get the
   * grace period, because the network of a new node has never worked.
   */
  private final Set<String> wasAvailable = new HashSet<>();

  private final Map<String, Long> unavailableSince = new HashMap<>();

  /**
   * Returns the node without the condition {@code NetworkUnavailable} if that appeared less than
   * {@link #GRACE} ago, and otherwise the node as it is.
   */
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
