package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes on which a Service has endpoints, from all of its EndpointSlices. An endpoint is ready
 * if its {@code ready} condition is absent or true. It is serving if it is ready, or if its pod is
 * terminating and its {@code serving} condition is true. A pod that has the Service's labels but
 * none of its target ports, such as that of a job, is no endpoint.
 *
 * @param servingNodes the nodes with a serving endpoint. If there are serving endpoints but none
 *     names its node, these are all nodes
 * @param readyNodes those of the serving nodes that have a ready endpoint. An endpoint does not
 *     count here if another ready one has all its ports and more
 * @param podCounts the number of ready endpoints on each node that has several, and 0 for each node
 *     whose endpoints are all not serving. Other nodes are left out to save memory
 * @param readyPods the addresses of the ready endpoints, for each EndpointSlice
 * @param unreadyPods the addresses of the other endpoints, whose state is {@link PodState#PRESENT}
 * @param podNode the node that has all endpoints, whether they are ready or not, apart from those
 *     that are terminating. It is empty if there is no such node
 * @param terminatingPods the addresses of the endpoints that are terminating
 * @param selectsPodsWithoutPorts whether the Service selects a ready pod that has none of its
 *     target ports
 * @param unreadyNodes the nodes that have no ready endpoint, but one that is not terminating
 * @param toleratedNodes the nodes that count as ready for the addresses that they announce already,
 *     although they may be missing from {@code readyNodes}. Their ready pods lack some of the ports
 */
public record Endpoints(
    boolean anyServing,
    SortedSet<String> servingNodes,
    SortedSet<String> readyNodes,
    Map<String, Integer> podCounts,
    List<ReadyPods> readyPods,
    List<IpAddress> unreadyPods,
    Optional<String> podNode,
    List<IpAddress> terminatingPods,
    boolean selectsPodsWithoutPorts,
    Set<String> unreadyNodes,
    Set<String> toleratedNodes) {
  public static final Endpoints NONE = new Endpoints(false, new TreeSet<>());

  public Endpoints {
    podCounts = Map.copyOf(podCounts);
    unreadyNodes = Set.copyOf(unreadyNodes);
    toleratedNodes = Set.copyOf(toleratedNodes);
    servingNodes = Collections.unmodifiableSortedSet(new TreeSet<>(servingNodes));
    // Use one set for both readyNodes and servingNodes if they are equal. They nearly always are,
    // so this saves memory.
    readyNodes =
        readyNodes.equals(servingNodes)
            ? servingNodes
            : Collections.unmodifiableSortedSet(new TreeSet<>(readyNodes));
  }

  public Endpoints(
      boolean anyServing,
      SortedSet<String> servingNodes,
      SortedSet<String> readyNodes,
      Map<String, Integer> podCounts) {
    this(
        anyServing,
        servingNodes,
        readyNodes,
        podCounts,
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        false,
        Set.of(),
        Set.of());
  }

  /** Creates an instance in which each of the given nodes has exactly one endpoint. */
  public Endpoints(
      boolean anyServing, SortedSet<String> servingNodes, SortedSet<String> readyNodes) {
    this(anyServing, servingNodes, readyNodes, Map.of());
  }

  /**
   * Creates an instance in which each of the given nodes has exactly one endpoint, which is ready.
   */
  public Endpoints(boolean anyServing, SortedSet<String> readyNodes) {
    this(anyServing, readyNodes, readyNodes);
  }

  /** Returns a copy in which those of the given nodes that are tolerated count as ready. */
  public Endpoints forAnnouncers(Collection<String> announcers) {
    if (Collections.disjoint(toleratedNodes, announcers)) {
      return this;
    }
    List<String> tolerated = announcers.stream().filter(toleratedNodes::contains).toList();
    return new Endpoints(
        anyServing,
        union(servingNodes, tolerated),
        union(readyNodes, tolerated),
        podCounts,
        readyPods,
        unreadyPods,
        podNode,
        terminatingPods,
        selectsPodsWithoutPorts,
        unreadyNodes,
        toleratedNodes);
  }

  private static SortedSet<String> union(Collection<String> some, Collection<String> others) {
    SortedSet<String> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  /** Returns the state of each listed pod by its IP address. A dual-stack pod has two entries. */
  public Map<IpAddress, PodState> podStates() {
    Map<IpAddress, PodState> states = new HashMap<>();
    unreadyPods.forEach(pod -> states.put(pod, PodState.PRESENT));
    readyPods.stream()
        .flatMap(ReadyPods::pods)
        .forEach(pod -> states.put(pod.address(), PodState.READY));
    return states;
  }

  /** Returns whether the Service has pods that may have connections, but none that is serving. */
  public boolean isUnready() {
    return !anyServing && !unreadyPods.isEmpty();
  }

  /** Returns the nodes on which the Service has any endpoint, whether it is ready or not. */
  public SortedSet<String> nodes() {
    SortedSet<String> nodes = new TreeSet<>(servingNodes);
    nodes.addAll(podCounts.keySet());
    return nodes;
  }

  /**
   * Returns the number of the Service's ready endpoints on a node. A dual-stack pod counts twice.
   */
  public int readyOn(String node) {
    return readyNodes.contains(node) ? podCounts.getOrDefault(node, 1) : 0;
  }

  /**
   * Returns whether the Service has any endpoint on the node. Endpoints that are not ready count
   * too, because they may still have open connections.
   */
  public boolean anyOn(String node) {
    return servingNodes.contains(node) || podCounts.containsKey(node);
  }
}
