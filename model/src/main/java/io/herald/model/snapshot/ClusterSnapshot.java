package io.herald.model.snapshot;

import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of the cluster's Kubernetes objects, on which the allocator bases its decisions. The
 * first snapshot is made only after every watched kind has been listed, so an object that is absent
 * from a snapshot does not exist.
 *
 * @param endpoints the endpoints of each Service that has any EndpointSlices
 * @param configuration the active configuration, which consists of the last valid version of each
 *     configuration object; empty if no configuration was ever valid
 * @param problems the problems of the most recently read configuration, which is valid unless one
 *     of them is an error
 * @param pending the changes in the most recently read configuration that are not active yet
 * @param overBudget the namespaces whose objects need more memory than they may use, each mapped to
 *     a kind of object whose memory limit it exceeds, such as {@code services}. The snapshot still
 *     has every load balancer with an assigned address in these namespaces, but may lack their
 *     other objects
 */
public record ClusterSnapshot(
    Map<ServiceKey, Service> services,
    Map<ServiceKey, Endpoints> endpoints,
    Map<String, Node> nodes,
    Map<String, Map<String, String>> namespaceLabels,
    Optional<Configuration> configuration,
    List<ConfigurationProblem> problems,
    PendingConfiguration pending,
    Map<String, String> overBudget) {
  /** The snapshot of a cluster without any object. */
  public static final ClusterSnapshot EMPTY =
      new ClusterSnapshot(
          Map.of(),
          Map.of(),
          Map.of(),
          Map.of(),
          Optional.empty(),
          List.of(),
          PendingConfiguration.NONE);

  public ClusterSnapshot {
    overBudget = Map.copyOf(overBudget);
    services = PersistentMap.copyOf(services);
    endpoints = PersistentMap.copyOf(endpoints);
    nodes = Map.copyOf(nodes);
    namespaceLabels = PersistentMap.copyOf(namespaceLabels);
    problems = List.copyOf(problems);
  }

  /** Creates a snapshot in which no namespace exceeds the memory limit for its objects. */
  public ClusterSnapshot(
      Map<ServiceKey, Service> services,
      Map<ServiceKey, Endpoints> endpoints,
      Map<String, Node> nodes,
      Map<String, Map<String, String>> namespaceLabels,
      Optional<Configuration> configuration,
      List<ConfigurationProblem> problems,
      PendingConfiguration pending) {
    this(services, endpoints, nodes, namespaceLabels, configuration, problems, pending, Map.of());
  }

  public ClusterSnapshot withServices(Map<ServiceKey, Service> others) {
    return new ClusterSnapshot(
        others, endpoints, nodes, namespaceLabels, configuration, problems, pending, overBudget);
  }

  public ClusterSnapshot withEndpoints(Map<ServiceKey, Endpoints> others) {
    return new ClusterSnapshot(
        services, others, nodes, namespaceLabels, configuration, problems, pending, overBudget);
  }

  /** Returns a snapshot in which the given Services have other endpoints. */
  public ClusterSnapshot withChangedEndpoints(Map<ServiceKey, Endpoints> changed) {
    return withEndpoints(PersistentMap.copyOf(endpoints).updated(changed.keySet(), changed::get));
  }

  public ClusterSnapshot withNodes(Map<String, Node> others) {
    return new ClusterSnapshot(
        services, endpoints, others, namespaceLabels, configuration, problems, pending, overBudget);
  }

  public ClusterSnapshot withConfiguration(
      Optional<Configuration> active, PendingConfiguration next) {
    return new ClusterSnapshot(
        services, endpoints, nodes, namespaceLabels, active, problems, next, overBudget);
  }

  /**
   * Returns the Services that have been created, edited or deleted since an earlier snapshot, or
   * whose endpoints or namespace's labels have changed.
   */
  public Set<ServiceKey> changedServices(ClusterSnapshot earlier) {
    Set<ServiceKey> changed = PersistentMap.changedKeys(earlier.services, services);
    changed.addAll(PersistentMap.changedKeys(earlier.endpoints, endpoints));
    Set<String> relabelled = PersistentMap.changedKeys(earlier.namespaceLabels, namespaceLabels);
    if (!relabelled.isEmpty()) {
      services.keySet().stream()
          .filter(key -> relabelled.contains(key.namespace()))
          .forEach(changed::add);
    }
    return changed;
  }

  /**
   * Returns whether {@link #changedServices} covers all that has changed since an earlier snapshot.
   */
  public boolean differsOnlyInServices(ClusterSnapshot earlier) {
    return equals(
        new ClusterSnapshot(
            services,
            endpoints,
            earlier.nodes,
            namespaceLabels,
            earlier.configuration,
            earlier.problems,
            earlier.pending,
            earlier.overBudget));
  }

  public Endpoints endpointsOf(ServiceKey service) {
    return endpoints.getOrDefault(service, Endpoints.NONE);
  }
}
