package io.herald.kubernetes.watch;

import io.herald.model.net.Hashes;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges the EndpointSlices of each Service into one {@link Endpoints} value. Only Services whose
 * slices have changed are recomputed, or all Services when a Node is added or removed. Guarded by
 * the lock of the {@link ClusterStore}.
 */
final class EndpointsIndex {

  private final Map<ServiceKey, Map<ServiceKey, Slice>> slices = new HashMap<>();
  private Set<ServiceKey> stale = new HashSet<>();
  private boolean nodesChanged;
  private final Map<Long, String> nodes = new HashMap<>();
  private PersistentMap<ServiceKey, Endpoints> view = PersistentMap.empty();

  void onNode(String name, boolean present) {
    if (present) {
      nodes.put(Hashes.name(name), name);
    } else {
      nodes.remove(Hashes.name(name));
    }
    nodesChanged = true;
  }

  void onChange(ServiceKey slice, @Nullable Slice from, @Nullable Slice to) {
    if (from != null) {
      from.service().ifPresent(service -> parts(service).remove(slice));
    }
    if (to != null) {
      to.service().ifPresent(service -> parts(service).put(slice, to));
    }
  }

  private Map<ServiceKey, Slice> parts(ServiceKey service) {
    stale.add(service);
    return slices.computeIfAbsent(service, key -> new HashMap<>());
  }

  /** Returns the endpoints by Service. The same map is returned until something changes. */
  Map<ServiceKey, Endpoints> view() {
    if (nodesChanged) {
      stale.addAll(slices.keySet());
      nodesChanged = false;
    }
    stale.forEach(service -> slices.remove(service, Map.of()));
    view =
        view.updated(
            stale,
            service -> slices.containsKey(service) ? gather(slices.get(service).values()) : null);
    stale = new HashSet<>();
    return view;
  }

  /**
   * Merges the EndpointSlices of one Service. If there are serving endpoints but none of them names
   * a node, every node counts as having one. Such an endpoint can be a placeholder in the Service
   * of a gateway, or a hand-written entry that points outside the cluster.
   *
   * <p>Kubernetes lists pods with different ports in different slices. A node whose pods lack some
   * of the ports counts as serving and tolerated, but not as ready. A new address therefore prefers
   * a node that serves all ports.
   */
  private Endpoints gather(Collection<Slice> parts) {
    boolean anyServing = parts.stream().anyMatch(Slice::anyServing);
    if (anyServing && parts.stream().allMatch(part -> part.serving().isEmpty())) {
      return new Endpoints(true, new TreeSet<>(nodes.values()));
    }
    List<ReadyPods> readyPods = parts.stream().flatMap(part -> part.readyPods().stream()).toList();
    Optional<ReadyPods> mostPorts =
        readyPods.stream().max(Comparator.comparingInt(ReadyPods::portCount));
    TreeSet<String> serving = new TreeSet<>();
    TreeSet<String> ready = new TreeSet<>();
    Set<String> notTerminating = new HashSet<>();
    Set<String> lackingPorts = new HashSet<>();
    Map<String, Integer> counts = new HashMap<>();
    for (Slice part : parts) {
      serving.addAll(part.serving().resolve(nodes));
      notTerminating.addAll(part.notTerminating().resolve(nodes));
      if (part.readyPods()
          .filter(pods -> pods.hasFewerPortsThan(mostPorts.orElse(pods)))
          .isEmpty()) {
        for (String node : part.ready().resolve(nodes)) {
          ready.add(node);
          counts.merge(node, 1, Integer::sum);
        }
      } else {
        lackingPorts.addAll(part.ready().resolve(nodes));
      }
      part.notServing().resolve(nodes).forEach(node -> counts.putIfAbsent(node, 0));
    }
    counts.entrySet().removeIf(count -> count.getValue() <= 1 && serving.contains(count.getKey()));
    lackingPorts.removeAll(ready);
    Set<String> unready = new HashSet<>(notTerminating);
    unready.removeAll(ready);
    unready.removeAll(lackingPorts);
    return new Endpoints(
        anyServing,
        serving,
        ready,
        counts,
        readyPods,
        List.copyOf(parts.stream().flatMap(part -> part.unreadyPods().stream()).toList()),
        notTerminating.size() == 1 ? notTerminating.stream().findAny() : Optional.empty(),
        List.copyOf(parts.stream().flatMap(part -> part.terminatingPods().stream()).toList()),
        parts.stream().anyMatch(Slice::hasPodsWithoutPorts),
        unready,
        lackingPorts);
  }
}
