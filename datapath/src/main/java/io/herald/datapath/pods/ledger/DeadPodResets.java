package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.PodState;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides when the TCP connections to the pods of a dead node are reset. Nothing else would end
 * them, so their clients would retransmit for about 15 minutes. They are reset in two cases:
 *
 * <ul>
 *   <li>The node has been dead for {@link #MIN_WAIT}, and the clients can reconnect to another pod.
 *   <li>The pod is {@linkplain PodState#GONE gone}, and its node has been dead, however briefly, as
 *       in a reboot. Both facts are needed, because a paused node returns with its pods, and a pod
 *       whose labels have changed keeps its connections.
 * </ul>
 *
 * <p>The caller resets a connection by deleting its conntrack entry, so that the next packet
 * reaches a live pod, which answers with a reset. An nftables rule that rejects the packets would
 * have to stay for as long as a client can be idle. Not thread-safe; times are those of {@link
 * System#nanoTime}.
 */
public final class DeadPodResets {

  /**
   * The minimum time for which a node must be dead before the connections to its pods are reset. A
   * paused virtual machine or a replugged cable is back within this time with its connections
   * intact.
   */
  static final Duration MIN_WAIT = Duration.ofSeconds(20);

  /**
   * How long a pod is remembered after it has left its Service, so that its connections can still
   * be reset if its node dies.
   */
  static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);

  /**
   * How long the pods of a node that has returned may still be listed as ready, although a reboot
   * has ended them. The node's kubelet reports the truth within this time.
   */
  static final Duration KUBELET_DELAY = Duration.ofMinutes(2);

  /**
   * The most combinations of a removed pod and a port that are remembered for all addresses. They
   * take about 6 MB.
   */
  static final int MAX_REMEMBERED = 40_000;

  /**
   * The most combinations of a removed pod and a port that are remembered for one address. This is
   * twice the number in the largest Service whose pods the allocator reports to the speakers.
   */
  static final int MAX_REMEMBERED_PER_ADDRESS = 2000;

  /** A pod that was ready earlier, and is now either present or gone. */
  private static final class Removed {
    final String node;
    long listedAt;
    boolean gone;

    /** True if the allocator still lists the pod, so that its record does not expire. */
    boolean listed = true;

    /**
     * True if the pod's node was dead at some point while the pod was in this record, or within
     * {@link #KUBELET_DELAY} before that.
     */
    boolean nodeDied;

    Removed(String node) {
      this.node = node;
    }
  }

  private final Duration wait;
  private Map<IpAddress, NodeRulesAddress> listed = Map.of();

  /**
   * The pods that are no longer ready, by address and oldest first. The pods of a dead node are
   * usually among them, because Herald marks them as not ready before their connections are due to
   * be reset.
   */
  private final Map<IpAddress, Map<Destination, Removed>> removed = new HashMap<>();

  /** The time at which the connections to each pod were reset. */
  private final Map<Destination, Long> resetAt = new HashMap<>();

  /**
   * The last time at which each pod was listed as ready on a dead node, by the pod's address and
   * for up to {@link #KUBELET_DELAY}.
   */
  private final Map<IpAddress, Long> onDeadNodeAt = new HashMap<>();

  private Map<String, Long> deadSince = Map.of();
  private OptionalLong cutOffAt = OptionalLong.empty();

  /**
   * Creates an instance that resets connections after their pod's node has been dead for {@code
   * silentNodeTimeout} or {@link #MIN_WAIT}, whichever is longer.
   */
  public DeadPodResets(Duration silentNodeTimeout) {
    wait = Collections.max(List.of(MIN_WAIT, silentNodeTimeout));
  }

  /**
   * Returns the connections to dead pods that have to be reset now. Later calls return them again
   * until they are passed to {@link #confirm}.
   *
   * @param table the announced addresses with their pods
   * @param declaredDeadAt for each dead node, the time since which it has been declared dead
   *     without interruption
   */
  public Set<Destination> due(
      List<NodeRulesAddress> table, Map<String, Long> declaredDeadAt, NodeView nodes, long now) {
    deadSince = declaredDeadAt;
    // Count a node as having died even without a vote, because there is no majority for one if most
    // nodes reboot together.
    Set<String> dead = new HashSet<>(nodes.down());
    dead.removeAll(nodes.awaited());
    dead.addAll(declaredDeadAt.keySet());
    trackRemovedPods(table, now);
    recordDeaths(dead, now);
    // Restart the wait before a dead node's connections are reset while this node may itself be cut
    // off from the network, because it would then not notice that a dead node has returned.
    if (!Collections.disjoint(nodes.awaited(), declaredDeadAt.keySet())
        || nodes.isolatedSince().isPresent()) {
      cutOffAt = OptionalLong.of(now);
    }
    Set<Destination> due = declaredDeadAt.isEmpty() ? new HashSet<>() : overdue(now);
    for (Map<Destination, Removed> pods : removed.values()) {
      pods.forEach(
          (destination, pod) -> {
            if (pod.gone && pod.nodeDied) {
              due.add(destination);
            }
          });
    }
    resetAt.keySet().retainAll(due);
    due.removeAll(resetAt.keySet());
    return due;
  }

  /**
   * Records that the caller has reset these connections, so that {@link #due} does not return them
   * again.
   */
  public void confirm(Set<Destination> reset, long now) {
    reset.forEach(destination -> resetAt.put(destination, now));
  }

  /**
   * Returns the pods that are gone and whose connections were reset within {@link
   * Detours#PROXY_DELAY}. kube-proxy may not know yet that such a pod is gone, and may send a
   * client's next packet there again. The caller must delete those unanswered conntrack entries.
   */
  public Set<Destination> recentlyReset(long now) {
    return resetAt.keySet().stream()
        .filter(pod -> now - resetAt.get(pod) < Detours.PROXY_DELAY.toNanos())
        .filter(
            pod ->
                Optional.ofNullable(removed.getOrDefault(pod.address(), Map.of()).get(pod))
                    .filter(record -> record.gone)
                    .isPresent())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the nanoseconds until the next dead node has been dead long enough for its connections
   * to be reset, or {@code Long.MAX_VALUE} if there is no such node.
   */
  public long nextDueIn(long now) {
    return deadSince.values().stream()
        .mapToLong(since -> remainingWait(since, now))
        .filter(remaining -> remaining > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private long remainingWait(long since, long now) {
    return wait.toNanos() - Math.min(now - since, now - cutOffAt.orElse(since));
  }

  /**
   * Records the pods that have stopped being ready since the last call. Such a pod is dropped from
   * the record when a ready pod of the Service has its IP address. It is also dropped if its node
   * is alive and it has not been listed for {@link #REMEMBERED_FOR}.
   */
  private void trackRemovedPods(List<NodeRulesAddress> table, long now) {
    Map<IpAddress, NodeRulesAddress> next = new HashMap<>();
    for (NodeRulesAddress entry : table) {
      next.put(entry.address(), entry);
      NodeRulesAddress before = listed.get(entry.address());
      if (before != null && !before.equals(entry)) {
        Map<Destination, Removed> pods =
            removed.computeIfAbsent(entry.address(), unused -> new LinkedHashMap<>());
        nodesOfPods(before).forEach((pod, node) -> pods.put(pod, new Removed(node)));
        nodesOfPods(entry).keySet().forEach(pods::remove);
        Function<IpAddress, PodState> states = entry.podStates();
        pods.forEach(
            (destination, pod) -> {
              pod.listedAt = pod.listed ? now : pod.listedAt;
              pod.gone = states.apply(destination.pod()) == PodState.GONE;
              pod.listed = !pod.gone && entry.unreadyPods().isPresent();
            });
      }
    }
    listed = next;
    removed.keySet().retainAll(next.keySet());
    for (Map<Destination, Removed> pods : removed.values()) {
      pods.values()
          .removeIf(
              pod ->
                  !pod.listed
                      && now - pod.listedAt > REMEMBERED_FOR.toNanos()
                      && !deadSince.containsKey(pod.node));
    }
    forgetSurplus();
    removed.values().removeIf(Map::isEmpty);
  }

  /** Records which pods may have lost their connections, because they were on these nodes. */
  private void recordDeaths(Set<String> dead, long now) {
    onDeadNodeAt.values().removeIf(at -> now - at > KUBELET_DELAY.toNanos());
    for (NodeRulesAddress entry : dead.isEmpty() ? List.<NodeRulesAddress>of() : listed.values()) {
      nodesOfPods(entry)
          .forEach(
              (destination, node) -> {
                if (dead.contains(node)) {
                  onDeadNodeAt.put(destination.pod(), now);
                }
              });
    }
    for (Map<Destination, Removed> pods : removed.values()) {
      pods.forEach(
          (destination, pod) ->
              pod.nodeDied |=
                  dead.contains(pod.node) || onDeadNodeAt.containsKey(destination.pod()));
    }
  }

  /**
   * Drops the oldest records of removed pods until both {@link #MAX_REMEMBERED} and {@link
   * #MAX_REMEMBERED_PER_ADDRESS} are met. The addresses with the most records lose theirs first, so
   * that a Service whose pods change all the time does not displace the records of other Services.
   */
  private void forgetSurplus() {
    int limit = MAX_REMEMBERED_PER_ADDRESS;
    while (countWithin(limit) > MAX_REMEMBERED) {
      limit = limit * 3 / 4;
    }
    for (Map<Destination, Removed> pods : removed.values()) {
      for (var oldest = pods.keySet().iterator(); pods.size() > limit; oldest.remove()) {
        oldest.next();
      }
    }
  }

  private int countWithin(int limitPerAddress) {
    return removed.values().stream().mapToInt(pods -> Math.min(pods.size(), limitPerAddress)).sum();
  }

  /**
   * Returns the connections to pods whose node has been dead long enough for them to be reset.
   * Service ports without a live pod are left out, because their clients could not reconnect, and
   * their connections survive if the node returns.
   */
  private Set<Destination> overdue(long now) {
    Map<Destination, String> candidates = new HashMap<>();
    for (Map<Destination, Removed> pods : removed.values()) {
      pods.forEach((destination, pod) -> candidates.put(destination, pod.node));
    }
    Map<IpAddress, Set<Integer>> servedPorts = new HashMap<>();
    for (NodeRulesAddress entry : listed.values()) {
      nodesOfPods(entry)
          .forEach(
              (destination, node) -> {
                candidates.put(destination, node);
                if (!deadSince.containsKey(node)) {
                  servedPorts
                      .computeIfAbsent(entry.address(), unused -> new HashSet<>())
                      .add(destination.port());
                }
              });
    }
    candidates
        .values()
        .removeIf(
            node -> !deadSince.containsKey(node) || remainingWait(deadSince.get(node), now) > 0);
    return candidates.keySet().stream()
        .filter(pod -> servedPorts.getOrDefault(pod.address(), Set.of()).contains(pod.port()))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns the node of each pod behind the TCP ports of an address. If two pods have the same IP
   * address, the one on a live node is chosen, because it has inherited the address from the other.
   */
  private Map<Destination, String> nodesOfPods(NodeRulesAddress entry) {
    Map<Destination, String> nodes = new HashMap<>();
    for (NodeRulesAddress.Port port : entry.ports()) {
      if (port.port().protocol().equals(Ports.TCP)) {
        for (NodeRulesAddress.Pod pod : port.pods()) {
          nodes.merge(
              new Destination(entry.address(), port.port().port(), pod.address()),
              pod.node(),
              (first, second) -> deadSince.containsKey(first) ? second : first);
        }
      }
    }
    return nodes;
  }
}
