package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when the TCP connections to the pods of a dead node are reset. Nothing else would end
 * them, so their clients would retransmit for about 15 minutes. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 */
public final class DeadPodResets {

  /** A paused virtual machine or a moved cable is back within this time, and a reboot is not. */
  static final Duration MIN_WAIT = Duration.ofSeconds(20);

  /** A pod that is terminating or not ready can keep its connections for about this long. */
  static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);

  /** The connections to one TCP port of a Service's address that lead to one pod. */
  public record Destination(IpAddress address, int port, IpAddress pod) {}

  private record Removed(String node, long at) {}

  private final Duration wait;
  private Map<IpAddress, ServedAddress> listed = Map.of();

  /** The pods that have left their Service, which Herald itself causes for those of a dead node. */
  private final Map<Destination, Removed> removed = new HashMap<>();

  private final Set<Destination> done = new HashSet<>();
  private Map<String, Long> deadSince = Map.of();
  private OptionalLong cutOffAt = OptionalLong.empty();

  /** {@code silentNodeTimeout} lengthens the wait if it is above {@link #MIN_WAIT}. */
  public DeadPodResets(Duration silentNodeTimeout) {
    wait = Collections.max(List.of(MIN_WAIT, silentNodeTimeout));
  }

  /**
   * Returns the connections that have to be reset now. They are returned until {@link #confirm} is
   * called.
   *
   * @param verdicts since when each dead node has been declared dead without interruption
   */
  public Set<Destination> due(
      List<ServedAddress> table, Map<String, Long> verdicts, NodeView nodes, long now) {
    deadSince = verdicts;
    follow(table, now);
    // A node that is cut off could not hear the dead node return, so its wait begins again.
    if (!Collections.disjoint(nodes.awaited(), verdicts.keySet())
        || nodes.isolatedSince().isPresent()) {
      cutOffAt = OptionalLong.of(now);
    }
    Set<Destination> due = verdicts.isEmpty() ? new HashSet<>() : overdue(now);
    done.retainAll(due);
    due.removeAll(done);
    return due;
  }

  /** Records that these connections were reset, so that conntrack is not searched again. */
  public void confirm(Set<Destination> reset) {
    done.addAll(reset);
  }

  /** Returns the nanoseconds until the wait for another dead node ends. */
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

  /** Remembers the pods that have left the table, until another pod gets the same address. */
  private void follow(List<ServedAddress> table, long now) {
    Map<IpAddress, ServedAddress> next = new HashMap<>();
    for (ServedAddress entry : table) {
      next.put(entry.address(), entry);
      ServedAddress before = listed.get(entry.address());
      if (before != null && !before.equals(entry)) {
        nodesOfPods(before).forEach((pod, node) -> removed.put(pod, new Removed(node, now)));
        nodesOfPods(entry).keySet().forEach(removed::remove);
      }
    }
    listed = next;
    removed.keySet().removeIf(destination -> !next.containsKey(destination.address()));
    removed
        .values()
        .removeIf(
            pod -> now - pod.at() > REMEMBERED_FOR.toNanos() && !deadSince.containsKey(pod.node()));
  }

  /**
   * A port without a live pod is left alone, because its clients could not reconnect, and their
   * connections survive if the node returns.
   */
  private Set<Destination> overdue(long now) {
    Map<Destination, String> candidates = new HashMap<>();
    removed.forEach((destination, pod) -> candidates.put(destination, pod.node()));
    Map<IpAddress, Set<Integer>> servedPorts = new HashMap<>();
    for (ServedAddress entry : listed.values()) {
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

  /** If two pods have the same address, the one on a live node is the current one. */
  private Map<Destination, String> nodesOfPods(ServedAddress entry) {
    Map<Destination, String> nodes = new HashMap<>();
    for (ServedAddress.Port port : entry.ports()) {
      if (port.port().protocol().equals(Ports.TCP)) {
        for (ServedAddress.Pod pod : port.pods()) {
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
