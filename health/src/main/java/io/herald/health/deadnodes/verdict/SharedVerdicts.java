package io.herald.health.deadnodes.verdict;

import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that other speakers have declared dead. Each speaker repeats its list once per {@link
 * #REPEAT_INTERVAL}, and a list that is not repeated within {@link #LIFETIME} expires. Not
 * thread-safe.
 */
public final class SharedVerdicts {
  public static final Duration REPEAT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration LIFETIME = Duration.ofSeconds(5);

  private record Heard(Set<String> nodes, long at) {}

  private final Map<String, Heard> bySpeaker = new HashMap<>();

  public void record(String speaker, Set<String> nodes, long now) {
    bySpeaker.put(speaker, new Heard(nodes, now));
  }

  /**
   * Returns the nodes that other speakers have declared dead, except the node {@code self} and the
   * nodes from which this speaker receives heartbeats.
   */
  public Set<String> declaredDead(String self, NodeView view, long now) {
    bySpeaker.values().removeIf(heard -> now - heard.at() >= LIFETIME.toNanos());
    return bySpeaker.values().stream()
        .flatMap(heard -> heard.nodes().stream())
        .filter(node -> !node.equals(self) && !view.entry(node).heartbeat().isArriving())
        .collect(Collectors.toSet());
  }
}
