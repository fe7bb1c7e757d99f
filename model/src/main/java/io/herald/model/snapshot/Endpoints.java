package io.herald.model.snapshot;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes on which a Service has endpoints, from all of its EndpointSlices. An endpoint is ready
 * if its {@code ready} condition is absent or true. It serves if it is ready or its {@code serving}
 * condition is true; in the second case its pod is terminating.
 *
 * @param servingNodes the nodes with a serving endpoint; all nodes if no serving endpoint names one
 * @param readyNodes those of them with a ready endpoint
 * @param podCounts the number of ready endpoints on the nodes that have several, and 0 for the
 *     nodes that have only endpoints that do not serve
 */
public record Endpoints(
    boolean anyServing,
    SortedSet<String> servingNodes,
    SortedSet<String> readyNodes,
    Map<String, Integer> podCounts,
    List<ReadyPods> readyPods) {
  public static final Endpoints NONE = new Endpoints(false, new TreeSet<>());

  public Endpoints {
    podCounts = Map.copyOf(podCounts);
    servingNodes = Collections.unmodifiableSortedSet(new TreeSet<>(servingNodes));
    // The two sets are nearly always equal, and sharing them saves memory.
    readyNodes =
        readyNodes.equals(servingNodes)
            ? servingNodes
            : Collections.unmodifiableSortedSet(new TreeSet<>(readyNodes));
  }

  /** Endpoints whose addresses are not known. */
  public Endpoints(
      boolean anyServing,
      SortedSet<String> servingNodes,
      SortedSet<String> readyNodes,
      Map<String, Integer> podCounts) {
    this(anyServing, servingNodes, readyNodes, podCounts, List.of());
  }

  /** Endpoints with one pod on each node. */
  public Endpoints(
      boolean anyServing, SortedSet<String> servingNodes, SortedSet<String> readyNodes) {
    this(anyServing, servingNodes, readyNodes, Map.of());
  }

  /** Endpoints that are all ready. */
  public Endpoints(boolean anyServing, SortedSet<String> readyNodes) {
    this(anyServing, readyNodes, readyNodes);
  }

  /** The number of ready endpoints on a node. A dual-stack pod counts twice. */
  public int readyOn(String node) {
    return readyNodes.contains(node) ? podCounts.getOrDefault(node, 1) : 0;
  }

  /** Whether the node has any endpoint. Even one that is not ready may have connections. */
  public boolean anyOn(String node) {
    return servingNodes.contains(node) || podCounts.containsKey(node);
  }
}
