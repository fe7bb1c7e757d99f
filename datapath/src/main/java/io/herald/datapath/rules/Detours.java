package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.noderules.ServedAddress.Pod;
import io.herald.model.snapshot.ServicePort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides for which ports this node chooses among the live pods, in kube-proxy's place. Not
 * thread-safe.
 */
public final class Detours {
  /**
   * kube-proxy can learn of a removed pod this much later, if its API server died with the node.
   */
  static final Duration PROXY_DELAY = Duration.ofMinutes(1);

  /** A port that has both live and dead pods. */
  public record Detour(
      IpAddress address,
      ServicePort port,
      boolean selective,
      boolean affinity,
      List<Pod> live,
      List<Pod> dead) {}

  private record Key(IpAddress address, ServicePort port) {}

  private Map<Key, Map<Pod, Long>> lastListed = Map.of();

  /** The current detours. A port's last pods are never skipped. */
  public List<Detour> update(List<ServedAddress> table, Set<String> deadNodes, long now) {
    List<Detour> detours = new ArrayList<>();
    Map<Key, Map<Pod, Long>> next = new HashMap<>();
    for (ServedAddress entry : table) {
      for (ServedAddress.Port port : entry.ports()) {
        Key key = new Key(entry.address(), port.port());
        Map<Pod, Long> listed = new LinkedHashMap<>(lastListed.getOrDefault(key, Map.of()));
        port.pods().forEach(pod -> listed.put(pod, now));
        listed.values().removeIf(at -> now - at >= PROXY_DELAY.toNanos());
        List<Pod> live =
            port.pods().stream().filter(pod -> !deadNodes.contains(pod.node())).toList();
        // A dead pod's address can be given to a new pod on another node.
        Set<IpAddress> inUse = live.stream().map(Pod::address).collect(Collectors.toSet());
        listed
            .keySet()
            .removeIf(pod -> !deadNodes.contains(pod.node()) || inUse.contains(pod.address()));
        if (!listed.isEmpty() && !live.isEmpty()) {
          next.put(key, listed);
          detours.add(
              new Detour(
                  entry.address(),
                  port.port(),
                  port.selective(),
                  port.affinity(),
                  live,
                  List.copyOf(listed.keySet())));
        }
      }
    }
    lastListed = next;
    return detours;
  }
}
