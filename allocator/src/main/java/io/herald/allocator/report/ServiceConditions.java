package io.herald.allocator.report;

import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.Annotations;
import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.placement.Unannounced;
import io.herald.model.api.Event;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the conditions {@code Allocated}, {@code Announced}, {@code Spread} and {@code
 * VirtualMAC}; allocator/DESIGN.md says when they are written. Not thread-safe.
 */
public final class ServiceConditions {

  private final FailureEvents events;
  private final GracePeriods grace = new GracePeriods();
  private final ConditionBackfill backfill = new ConditionBackfill();
  private final Map<ServiceKey, StatusUpdate> pendingWrites = new HashMap<>();

  /** The data path's conditions of each Service that needs any; empty while unknown. */
  private Optional<Map<ServiceKey, List<ServiceCondition>>> spread = Optional.empty();

  public ServiceConditions(Consumer<Event> publish, String node) {
    events = new FailureEvents(publish, node);
  }

  /**
   * Adds assumed endpoints for new Services to the snapshot. A Service gets its address before
   * Kubernetes has created its EndpointSlice, so a missing slice does not mean missing pods.
   */
  public static ClusterSnapshot expectingEndpoints(
      ClusterSnapshot snapshot, List<StatusUpdate> writes) {
    Map<ServiceKey, Endpoints> expected = new HashMap<>();
    for (StatusUpdate update : writes) {
      ServiceKey key = update.service().key();
      if (!snapshot.endpoints().containsKey(key)) {
        expected.put(key, new Endpoints(true, new TreeSet<>(snapshot.nodes().keySet())));
      }
    }
    if (expected.isEmpty()) {
      return snapshot;
    }
    expected.putAll(snapshot.endpoints());
    return snapshot.withEndpoints(expected);
  }

  /** Adds the conditions to the allocation's writes; {@code unannounced} is empty if unknown. */
  public List<StatusUpdate> complete(
      AllocationResult allocation, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    List<StatusUpdate> completed = new ArrayList<>();
    for (StatusUpdate update : allocation.writes()) {
      Unassigned unassigned = allocation.unassigned().get(update.service().key());
      StatusUpdate complete =
          update.withConditions(
              withSpread(
                  update.service(), CurrentConditions.both(update, unassigned, unannounced)));
      if (unannounced.isEmpty() && !update.ingress().isEmpty()) {
        backfill.markIncomplete(update.service().key());
      }
      events.onWrite(complete);
      completed.add(complete);
    }
    return completed;
  }

  /** Returns the writes that only change conditions; {@code unannounced} is empty if unknown. */
  public List<StatusUpdate> due(
      ClusterSnapshot snapshot,
      Predicate<Service> ours,
      AllocationResult allocation,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    retainServices(snapshot);
    backfill.beginPass(snapshot.services().keySet(), unannounced.isPresent(), nanos);
    List<StatusUpdate> due = new ArrayList<>();
    for (Service service : snapshot.services().values()) {
      ServiceKey key = service.key();
      if (allocation.ledger().decisions().containsKey(key) || isWritePending(service)) {
        continue;
      }
      Map<String, ServiceCondition> conditions = service.conditions();
      if (!service.loadBalancer()) {
        conditions = Map.of();
      } else if (ours.test(service)) {
        conditions =
            withSpread(
                service, wanted(service, allocation.unassigned().get(key), unannounced, nanos));
      }
      if (!conditions.equals(service.conditions())) {
        StatusUpdate update = unchanged(service).withConditions(conditions);
        events.onWrite(update);
        pendingWrites.put(key, update);
        due.add(update);
      }
    }
    return due;
  }

  /** Updates the data path's conditions, and returns whether they have changed. */
  public boolean spread(Map<ServiceKey, List<ServiceCondition>> next) {
    boolean changed = !spread.equals(Optional.of(next));
    spread = Optional.of(next);
    return changed;
  }

  private Map<String, ServiceCondition> withSpread(
      Service service, Map<String, ServiceCondition> conditions) {
    Collection<ServiceCondition> desired =
        spread.isPresent()
            ? spread.get().getOrDefault(service.key(), List.of())
            : service.conditions().values();
    Map<String, ServiceCondition> all = new HashMap<>(conditions);
    ServiceCondition.OF_DATA_PATH.forEach(all::remove);
    for (ServiceCondition each : desired) {
      if (ServiceCondition.OF_DATA_PATH.contains(each.type())) {
        all.put(each.type(), each);
      }
    }
    return all.equals(conditions) ? conditions : all;
  }

  private void retainServices(ClusterSnapshot snapshot) {
    Set<ServiceKey> services = snapshot.services().keySet();
    pendingWrites.keySet().retainAll(services);
    grace.retain(services);
    events.retain(services);
  }

  /** Whether a write from this version was sent, so that the watch is about to show the result. */
  private boolean isWritePending(Service service) {
    StatusUpdate update = pendingWrites.get(service.key());
    return update != null
        && update.service().resourceVersion().equals(service.resourceVersion())
        && update.service().uid().equals(service.uid());
  }

  /** Handles the result of a write; after a failure, the conditions are due again. */
  public void onWriteResult(StatusUpdate update, StatusResult result) {
    if (result instanceof StatusResult.Failed) {
      pendingWrites.remove(update.service().key(), update);
    }
  }

  private Map<String, ServiceCondition> wanted(
      Service service,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    if (!isHealthy(service, unannounced)) {
      return updatedConditions(service, unassigned, unannounced, nanos);
    }
    grace.end(service.key());
    return backfill.admit(service)
        ? CurrentConditions.both(unchanged(service), null, unannounced)
        : service.conditions();
  }

  /** Checks quickly whether there is nothing to report, as is true for nearly every Service. */
  private static boolean isHealthy(
      Service service, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    return !service.ingress().isEmpty()
        && unannounced.isPresent()
        && !unannounced.get().containsKey(service.key())
        && service.conditions().values().stream().allMatch(ServiceCondition::holds);
  }

  private Map<String, ServiceCondition> updatedConditions(
      Service service,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    Map<String, ServiceCondition> conditions = new HashMap<>(service.conditions());
    Optional<ServiceCondition> allocated =
        CurrentConditions.allocated(unchanged(service), unassigned);
    Optional<ServiceCondition> announced =
        grace.filter(
            service, CurrentConditions.announced(service, service.ingress(), unannounced), nanos);
    put(conditions, ServiceCondition.ALLOCATED, allocated);
    put(conditions, ServiceCondition.ANNOUNCED, announced);
    if (!conditions.equals(service.conditions())) {
      // A true condition does not justify a write of its own, but is added to this one.
      Stream.of(allocated, announced)
          .flatMap(Optional::stream)
          .forEach(condition -> conditions.putIfAbsent(condition.type(), condition));
    }
    return conditions;
  }

  private static StatusUpdate unchanged(Service service) {
    return new StatusUpdate(service, service.ingress(), Annotations.allocatedFrom(service));
  }

  /** Updates a condition if it is false now or was false before. */
  private static void put(
      Map<String, ServiceCondition> conditions, String type, Optional<ServiceCondition> now) {
    ServiceCondition shown = conditions.get(type);
    boolean wasFalse = shown != null && !shown.holds();
    if (now.isEmpty()) {
      conditions.remove(type);
    } else if (wasFalse || !now.get().holds()) {
      conditions.put(type, now.get());
    }
  }
}
