package io.herald.kubernetes.watch;

import io.herald.configuration.ActiveConfiguration;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.ConfigurationInput;
import io.herald.configuration.ResourceKind;
import io.herald.configuration.ResourceSource;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches all watched objects. The watch threads write to it, and one thread takes copies to build
 * snapshots for the allocator. A single lock guards everything and is held only briefly.
 */
final class ClusterStore {

  private static final Logger log = LoggerFactory.getLogger(ClusterStore.class);

  private final Object lock = new Object();
  private final boolean resourcesExpected;
  private final EndpointsIndex endpoints = new EndpointsIndex();

  final KindCache<ServiceKey, Service> services = cache((key, from, to) -> changed(false));

  final KindCache<ServiceKey, Slice> slices = cache(this::onSlice);

  final KindCache<String, Node> nodes = cache(this::onNode);

  final KindCache<String, Map<String, String>> namespaces =
      cache((name, from, to) -> changed(false));

  final KindCache<String, ConfigMapSource> configMaps = cache((name, from, to) -> changed(true));

  final Map<ResourceKind, KindCache<String, ResourceSource>> resources =
      new EnumMap<>(ResourceKind.class);

  /** For each kind, the namespaces whose objects exceed their memory {@link Budget}. */
  private final Map<String, Set<String>> overBudget = new TreeMap<>();

  private boolean changed;
  private boolean inputChanged;
  private boolean complete;
  private boolean woken;

  /**
   * Creates an empty store.
   *
   * @param resourcesExpected whether the last known configuration came from custom resources, so
   *     that their CRDs are expected to exist
   */
  ClusterStore(boolean resourcesExpected) {
    this.resourcesExpected = resourcesExpected;
    for (ResourceKind kind : ResourceKind.values()) {
      resources.put(
          kind, new KindCache<>(lock, (name, from, to) -> changed(true), () -> onPresence(kind)));
    }
  }

  private <K, V> KindCache<K, V> cache(KindCache.Listener<K, V> listener) {
    return new KindCache<>(lock, listener, this::onPresence);
  }

  /**
   * Updates a Service's endpoints. A slice of an ordinary Service causes no snapshot, and waits for
   * the next one, because most pods that change in a cluster are not behind a load balancer.
   */
  private void onSlice(ServiceKey name, @Nullable Slice from, @Nullable Slice to) {
    endpoints.onChange(name, from, to);
    if (Stream.of(from, to)
        .filter(Objects::nonNull)
        .flatMap(slice -> slice.service().stream())
        // A snapshot also frees what the index holds for a Service that does not exist.
        .anyMatch(key -> !services.has(key) || needsEndpoints(key))) {
      changed(false);
    }
  }

  private boolean needsEndpoints(ServiceKey key) {
    Service service = services.value(key);
    return key.equals(ServiceKey.API_SERVER)
        || (service != null && (service.loadBalancer() || !service.externalIps().isEmpty()));
  }

  private void onNode(String name, @Nullable Node from, @Nullable Node to) {
    if (from == null || to == null) {
      endpoints.onNode(name, to != null);
    }
    changed(from == null || to == null || !from.labels().equals(to.labels()));
  }

  private void changed(boolean input) {
    changed = true;
    inputChanged |= input;
    if (complete) {
      lock.notifyAll();
    }
  }

  private void onPresence(ResourceKind kind) {
    if (resources.get(kind).hasJustVanished()) {
      log.atWarn()
          .addKeyValue("kind", kind.kind())
          .log(
              "the API server no longer knows this kind; its cached objects stay active: reinstall Herald's CustomResourceDefinitions");
    }
    onPresence();
  }

  private void onPresence() {
    complete |=
        Stream.concat(
                    Stream.of(services, slices, nodes, namespaces, configMaps),
                    resources.values().stream())
                .allMatch(KindCache::isSynced)
            && !isExpectedKindMissing();
    changed(true);
    lock.notifyAll();
  }

  /**
   * Returns whether the first snapshot of the cluster should wait, because the API server has
   * answered 404 once for the kind IPAddressPool or L2Advertisement although its CRD should exist.
   * Some API servers do so while they start, and a snapshot without that kind would withdraw every
   * announcement. The CRD should exist if the other of the two does, or if the last configuration
   * came from custom resources.
   */
  private boolean isExpectedKindMissing() {
    List<KindCache<?, ?>> coreKinds =
        List.of(resources.get(ResourceKind.POOLS), resources.get(ResourceKind.L2_ADVERTISEMENTS));
    return coreKinds.stream().anyMatch(KindCache::isAbsentOnce)
        && (resourcesExpected || coreKinds.stream().anyMatch(KindCache::isPresent));
  }

  /** Sets the namespaces whose objects of this kind exceed their memory {@link Budget}. */
  void setOverBudget(String kind, Set<String> exceeding) {
    synchronized (lock) {
      if (!exceeding.equals(overBudget.put(kind, exceeding))) {
        changed(false);
      }
    }
  }

  /**
   * Returns whether this Service may have an address that Herald announces, or is the API server's
   * Service, which Herald probes. The call blocks until the Services have been listed, because the
   * EndpointSlice watch, which calls this method, may be ahead of the Service watch.
   */
  boolean mayBeAnnounced(ServiceKey key) {
    synchronized (lock) {
      try {
        while (!services.isSynced()) {
          lock.wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return needsEndpoints(key);
    }
  }

  void wake() {
    synchronized (lock) {
      woken = true;
      lock.notifyAll();
    }
  }

  /**
   * Waits at most {@code millis} until every kind has been listed and something has changed since
   * the last {@link #take}, and returns whether that happened. {@link #wake} ends the wait.
   */
  boolean await(long millis) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    synchronized (lock) {
      while (!(complete && changed) && !woken) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (left <= 0) {
          break;
        }
        lock.wait(left);
      }
      woken = false;
      return complete && changed;
    }
  }

  boolean isComplete() {
    synchronized (lock) {
      return complete;
    }
  }

  /**
   * Returns an immutable copy of the cached objects. The next {@link #await} waits for a newer
   * change.
   */
  Contents take() {
    synchronized (lock) {
      Contents contents =
          new Contents(
              services.view(),
              endpoints.view(),
              nodes.view(),
              namespaces.view(),
              exceededKinds(),
              input(),
              inputChanged);
      changed = false;
      inputChanged = false;
      return contents;
    }
  }

  /**
   * Marks the store as changed again after the delivery of {@code contents} has failed, so that the
   * delivery is retried.
   */
  void requeue(Contents contents) {
    synchronized (lock) {
      changed(contents.inputChanged());
    }
  }

  private Map<String, String> exceededKinds() {
    Map<String, String> kinds = new HashMap<>();
    overBudget.forEach(
        (kind, exceeding) -> exceeding.forEach(namespace -> kinds.putIfAbsent(namespace, kind)));
    return kinds;
  }

  private ConfigurationInput input() {
    Map<String, Map<String, String>> nodeLabels = new HashMap<>();
    nodes.view().forEach((name, node) -> nodeLabels.put(name, node.labels()));
    return new ConfigurationInput(
        configMaps.view().values().stream().findFirst(),
        resources.values().stream().flatMap(kind -> kind.view().values().stream()).toList(),
        nodeLabels,
        resources.entrySet().stream()
            .filter(kind -> kind.getValue().isEmptySinceCrdWasMissing())
            .map(kind -> kind.getKey().kind())
            .collect(Collectors.toSet()));
  }

  /**
   * An immutable copy of the cached objects.
   *
   * @param input the objects from which the configuration is parsed: the ConfigMap, the custom
   *     resources and the nodes' labels
   * @param inputChanged whether {@code input} may have changed since the previous copy was taken
   */
  record Contents(
      Map<ServiceKey, Service> services,
      Map<ServiceKey, Endpoints> endpoints,
      Map<String, Node> nodes,
      Map<String, Map<String, String>> namespaceLabels,
      Map<String, String> overBudget,
      ConfigurationInput input,
      boolean inputChanged) {

    ClusterSnapshot snapshot(ActiveConfiguration configuration) {
      return new ClusterSnapshot(
          services,
          endpoints,
          nodes,
          namespaceLabels,
          configuration.activeFor(services.values()),
          configuration.problems(),
          configuration.pending(),
          overBudget);
    }
  }
}
