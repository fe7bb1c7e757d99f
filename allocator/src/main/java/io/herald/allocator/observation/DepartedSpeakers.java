package io.herald.allocator.observation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the speakers that left the cluster long ago. Their reports are kept for a while, since a
 * node on the other side of a network partition is rediscovered by its report. Not thread-safe.
 */
final class DepartedSpeakers {
  /** How long a node keeps its planned addresses after its speaker has left the cluster. */
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final Map<String, Long> since = new HashMap<>();

  /** Returns the nodes whose speakers departed longer ago than the timeout. */
  List<String> forgotten(Set<String> departed, long nanoTime) {
    since.keySet().retainAll(departed);
    departed.forEach(node -> since.putIfAbsent(node, nanoTime));
    return since.entrySet().stream()
        .filter(entry -> nanoTime - entry.getValue() > TIMEOUT.toNanos())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
