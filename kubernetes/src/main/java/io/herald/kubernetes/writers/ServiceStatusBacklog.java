package io.herald.kubernetes.writers;

import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the writes that the status objects of one kind need. It compares a Service's objects with
 * the wanted ones only if either have changed, or if they differed last time. Not thread-safe.
 *
 * @param <A> the announcements that the objects describe
 */
final class ServiceStatusBacklog<A> {
  private final Function<A, ServiceStatus> statusOf;
  private final Map<ServiceKey, List<String>> names = new HashMap<>();
  private Map<ServiceKey, Set<A>> lastWanted = Map.of();
  private Map<String, ServiceStatusObject> lastObjects = Map.of();
  private Set<ServiceKey> differing = Set.of();

  ServiceStatusBacklog(Function<A, ServiceStatus> statusOf) {
    this.statusOf = statusOf;
  }

  /** Returns the writes that turn the existing objects, by name, into the wanted ones. */
  List<ServiceStatusChange> changes(
      Map<ServiceKey, Set<A>> wanted, Map<String, ServiceStatusObject> objects) {
    Set<ServiceKey> services = PersistentMap.changedKeys(lastWanted, wanted);
    services.addAll(differing);
    for (String name : PersistentMap.changedKeys(lastObjects, objects)) {
      serviceOf(lastObjects, name)
          .ifPresent(
              service -> {
                services.add(service);
                names.computeIfPresent(
                    service, (same, all) -> all.remove(name) && all.isEmpty() ? null : all);
              });
      serviceOf(objects, name)
          .ifPresent(
              service -> {
                services.add(service);
                names.computeIfAbsent(service, unused -> new ArrayList<>(1)).add(name);
              });
    }
    lastWanted = wanted;
    lastObjects = objects;
    List<ServiceStatusChange> changes =
        ServiceStatusChange.between(
            services.stream()
                .flatMap(service -> wanted.getOrDefault(service, Set.of()).stream())
                .map(statusOf)
                .collect(Collectors.toSet()),
            services.stream()
                .flatMap(service -> names.getOrDefault(service, List.of()).stream())
                .collect(Collectors.toMap(name -> name, objects::get)));
    differing = changes.stream().map(this::serviceOf).collect(Collectors.toSet());
    return changes;
  }

  private ServiceKey serviceOf(ServiceStatusChange change) {
    if (change instanceof ServiceStatusChange.Create create) {
      return create.status().subject().service();
    }
    String name =
        change instanceof ServiceStatusChange.Patch patch
            ? patch.name()
            : ((ServiceStatusChange.Delete) change).name();
    return serviceOf(lastObjects, name).orElseThrow();
  }

  private static Optional<ServiceKey> serviceOf(
      Map<String, ServiceStatusObject> objects, String name) {
    return Optional.ofNullable(objects.get(name))
        .flatMap(ServiceStatusObject::subject)
        .map(ServiceStatus.Subject::service);
  }
}
