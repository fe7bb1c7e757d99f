package io.herald.allocator.observation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the speakers that have been unreachable or out of the cluster for {@link #TIMEOUT}, so that
 * their replicated reports can be deleted. Until then the reports are kept, because they are how a
 * node on the other side of a network partition is found again. Not thread-safe.
 */
final class DepartedSpeakers {
  /**
   * How long the report of a speaker is kept after that speaker has become unreachable or has left
   * the cluster.
   */
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final Map<String, Long> since = new HashMap<>();

  /**
   * Records which nodes' speakers are gone at present, and returns those that have been gone for
   * longer than {@link #TIMEOUT}.
   */
  List<String> expired(Set<String> departed, long nanoTime) {
    since.keySet().retainAll(departed);
    departed.forEach(node -> since.putIfAbsent(node, nanoTime));
    return since.entrySet().stream()
        .filter(entry -> nanoTime - entry.getValue() > TIMEOUT.toNanos())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
