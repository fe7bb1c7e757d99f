package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which Service ports need a detour around pods that are on dead nodes or do not answer.
 * For such a port, this node's nftables rules choose among the live pods in place of kube-proxy
 * ({@code DetourRules}). Not thread-safe.
 */
public final class Detours {
  /**
   * How long a dead pod is still skipped after it has been removed from its Service. kube-proxy can
   * see the removal this much later than Herald, if the API server that it was watching died with
   * the node.
   */
  static final Duration PROXY_DELAY = Duration.ofMinutes(1);

  /**
   * A Service port that has both live pods and pods that must be skipped, so that new connections
   * must be steered to the live ones.
   *
   * @param selective whether kube-proxy treats clients or pods differently, as with source ranges,
   *     session affinity or topology hints
   * @param affinity whether a client must stay with one pod
   */
  public record Detour(
      IpAddress address,
      ServicePort port,
      boolean selective,
      boolean affinity,
      List<Pod> live,
      List<Pod> skipped) {}

  private record Key(IpAddress address, ServicePort port) {}

  private Map<Key, Map<Pod, Long>> lastListed = Map.of();

  /**
   * Returns the Service ports of which some pods must be skipped now. A port without any live pod
   * is left out, because its connections have nowhere else to go.
   *
   * @param silent the pods that {@code SilentPods} has found not to answer through this node
   */
  public List<Detour> update(
      List<NodeRulesAddress> table, Set<String> deadNodes, Set<Destination> silent, long now) {
    List<Detour> detours = new ArrayList<>();
    Map<Key, Map<Pod, Long>> next = new HashMap<>();
    for (NodeRulesAddress entry : table) {
      for (NodeRulesAddress.Port port : entry.ports()) {
        Key key = new Key(entry.address(), port.port());
        Map<Pod, Long> listed = new LinkedHashMap<>(lastListed.getOrDefault(key, Map.of()));
        port.pods().forEach(pod -> listed.put(pod, now));
        listed.values().removeIf(at -> now - at >= PROXY_DELAY.toNanos());
        List<Pod> live =
            port.pods().stream().filter(pod -> !deadNodes.contains(pod.node())).toList();
        // Do not treat an IP address as dead if a live pod has it. The address of a dead pod can be
        // given to a new pod on another node.
        Set<IpAddress> inUse = live.stream().map(Pod::address).collect(Collectors.toSet());
        listed
            .keySet()
            .removeIf(pod -> !deadNodes.contains(pod.node()) || inUse.contains(pod.address()));
        if (!listed.isEmpty() && !live.isEmpty()) {
          next.put(key, listed);
        }
        List<Pod> skipped = new ArrayList<>(listed.keySet());
        Map<Boolean, List<Pod>> bySilence =
            live.stream()
                .collect(
                    Collectors.partitioningBy(
                        pod ->
                            Ports.TCP.equals(port.port().protocol())
                                && silent.contains(
                                    new Destination(
                                        entry.address(), port.port().port(), pod.address()))));
        if (!bySilence.get(false).isEmpty()) {
          live = bySilence.get(false);
          skipped.addAll(bySilence.get(true));
        }
        if (!skipped.isEmpty() && !live.isEmpty()) {
          detours.add(
              new Detour(
                  entry.address(),
                  port.port(),
                  port.selective(),
                  port.affinity(),
                  live,
                  List.copyOf(skipped)));
        }
      }
    }
    lastListed = next;
    return detours;
  }
}
