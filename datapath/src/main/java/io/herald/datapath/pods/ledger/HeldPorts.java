package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.snapshot.PodState;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Decides for which Service ports this node drops the TCP packets of connections that no node
 * knows, instead of delivering them to kube-proxy. It does so while all pods of the port are on
 * silent nodes.
 *
 * <p>kube-proxy would send such a packet to the same pod, but from another source address. If the
 * pod's node was only paused, the pod would then reset a connection that could have continued. A
 * reset helps the client only if there is another pod to reconnect to. New connections are never
 * dropped. Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class HeldPorts {

  /**
   * How long packets are still dropped after a silent node has returned. The other nodes need this
   * time to pass packets to that node again ({@code RingVerifier}).
   */
  static final Duration RETURN_DELAY = Duration.ofSeconds(10);

  /**
   * The time after a pod has answered a probe until it counts as reachable although its node's
   * speaker is silent. Without this delay, the pod of a returning node would end the dropping
   * before packets are passed to that node again.
   */
  static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(2);

  /** A TCP port of a Service's address. */
  public record Port(IpAddress address, int port) {}

  /**
   * The decision for this node.
   *
   * @param ports the ports whose unknown packets are dropped, sorted by address
   * @param probes for each silent node that these ports wait for, a pod to probe. An answer ends
   *     the dropping, because it shows that the pod network still works through a different
   *     interface
   */
  public record Result(Set<Port> ports, Map<String, Pod> probes) {}

  /** The state of a node that is silent, or has returned within {@link #RETURN_DELAY}. */
  private static final class Outage {
    /** The pods that were ready on the node when it fell silent, by Service address. */
    final Map<IpAddress, List<Destination>> pods = new HashMap<>();

    long silentAt;
    OptionalLong answeredAt = OptionalLong.empty();
    boolean podsReachable;
  }

  private final Map<String, Outage> outages = new HashMap<>();

  /**
   * Returns the ports whose unknown packets must be dropped now.
   *
   * @param silent the nodes that are down or have been declared dead
   * @param answered the nodes on which a pod has answered a probe since the last call
   */
  public Result update(
      List<NodeRulesAddress> table, Set<String> silent, Set<String> answered, long now) {
    outages.keySet().removeIf(node -> outages.get(node).podsReachable && !silent.contains(node));
    silent.forEach(
        node -> outages.computeIfAbsent(node, unused -> begin(node, table)).silentAt = now);
    outages.values().removeIf(outage -> now - outage.silentAt >= RETURN_DELAY.toNanos());
    outages.forEach(
        (node, outage) -> recordProbe(outage, silent.contains(node), answered.contains(node), now));
    Result result =
        new Result(
            new TreeSet<>(Comparator.comparing(Port::address).thenComparingInt(Port::port)),
            new HashMap<>());
    for (NodeRulesAddress entry : table) {
      outages.values().stream()
          .filter(outage -> !outage.podsReachable && outage.pods.containsKey(entry.address()))
          .forEach(outage -> hold(entry, outage.pods.get(entry.address()), silent, result));
    }
    return result;
  }

  private static Outage begin(String node, List<NodeRulesAddress> table) {
    Outage outage = new Outage();
    for (NodeRulesAddress entry : table) {
      tcpPorts(entry)
          .forEach(
              (port, pods) -> {
                for (Pod pod : pods) {
                  if (pod.node().equals(node)) {
                    outage
                        .pods
                        .computeIfAbsent(entry.address(), unused -> new ArrayList<>())
                        .add(new Destination(entry.address(), port, pod.address()));
                  }
                }
              });
    }
    return outage;
  }

  private static void recordProbe(Outage outage, boolean silent, boolean answered, long now) {
    if (!silent) {
      outage.answeredAt = OptionalLong.empty();
    } else if (answered && outage.answeredAt.isEmpty()) {
      outage.answeredAt = OptionalLong.of(now);
    }
    outage.podsReachable |= now - outage.answeredAt.orElse(now) >= CONFIRMATION_DELAY.toNanos();
  }

  /**
   * Adds those ports of an address to the result that have no reachable pod, and that still have a
   * pod from before its node fell silent.
   */
  private void hold(
      NodeRulesAddress entry, List<Destination> earlier, Set<String> silent, Result result) {
    Function<IpAddress, PodState> states = entry.podStates();
    Set<Integer> waiting = new HashSet<>();
    earlier.stream()
        .filter(destination -> states.apply(destination.pod()) != PodState.GONE)
        .forEach(destination -> waiting.add(destination.port()));
    Map<Integer, List<Pod>> ready = tcpPorts(entry);
    for (int port : waiting) {
      List<Pod> pods = ready.getOrDefault(port, List.of());
      if (pods.stream().noneMatch(this::isReachable)) {
        result.ports().add(new Port(entry.address(), port));
        pods.stream()
            .filter(
                pod -> silent.contains(pod.node()) && outages.get(pod.node()).answeredAt.isEmpty())
            .forEach(pod -> result.probes().putIfAbsent(pod.node(), pod));
      }
    }
  }

  private boolean isReachable(Pod pod) {
    return !outages.containsKey(pod.node()) || outages.get(pod.node()).podsReachable;
  }

  private static Map<Integer, List<Pod>> tcpPorts(NodeRulesAddress entry) {
    Map<Integer, List<Pod>> ports = new HashMap<>();
    entry.ports().stream()
        .filter(port -> port.port().protocol().equals(Ports.TCP))
        .forEach(port -> ports.put(port.port().port(), port.pods()));
    return ports;
  }
}
