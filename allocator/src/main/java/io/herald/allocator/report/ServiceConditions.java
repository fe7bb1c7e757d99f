package io.herald.allocator.report;

import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.Unassigned;
import io.herald.model.api.Event;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.Unannounced;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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
 * Decides which conditions to write into each Service's status, and when. The conditions are {@code
 * Allocated} and {@code Announced}, and {@code Spread} and {@code VirtualMAC} on Services that ask
 * for those features. A Service that is no longer a load balancer loses all four. Conditions of
 * other types are left alone.
 *
 * <p>Every change costs a request to the API server, so conditions are written sparingly:
 *
 * <ul>
 *   <li>When a Service's addresses change, its conditions are part of the same write ({@link
 *       #addressWrites}). {@code Announced} is then a prediction, made some milliseconds before the
 *       node answers. It does not name the node, since every move would then cost a write.
 *   <li>Otherwise they are written only when a problem appears, changes or ends ({@link
 *       #conditionWrites}). A Service must stay unannounced for a while before that is written
 *       ({@link GracePeriods}), but the end of a problem is written at once.
 *   <li>A missing condition counts as "no problem", so that adopting ten thousand Services does not
 *       write to all of them. Since {@code kubectl wait} would wait forever for a missing
 *       condition, {@link ConditionBackfill} adds it later.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class ServiceConditions {

  private final AnnounceFailedEvents events;
  private final GracePeriods grace = new GracePeriods();
  private final ConditionBackfill backfill = new ConditionBackfill();
  private final Map<ServiceKey, StatusUpdate> pendingWrites = new HashMap<>();

  /**
   * The conditions {@code Spread} and {@code VirtualMAC} that each Service should have. This is
   * empty until they have first been computed, and until then Services keep the ones they have.
   */
  private Optional<Map<ServiceKey, List<ServiceCondition>>> nodeRuleConditions = Optional.empty();

  private final PassCheck check;
  private ClusterSnapshot last = ClusterSnapshot.EMPTY;

  /** The Services whose conditions may change although the Service itself does not. */
  private Set<ServiceKey> open = new HashSet<>();

  /** The healthy Services that wait for {@link ConditionBackfill}. */
  private final Set<ServiceKey> lacking = new HashSet<>();

  public ServiceConditions(Consumer<Event> publish, String node, PassCheck check) {
    this.check = check;
    events = new AnnounceFailedEvents(publish, node);
  }

  /**
   * Returns the status writes that change addresses, each with the Service's conditions added.
   *
   * @param unannounced the reason for each Service that will not be announced; an empty Optional if
   *     the allocator cannot tell yet
   */
  public List<StatusUpdate> addressWrites(
      AllocationResult allocation, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    List<StatusUpdate> writes = new ArrayList<>();
    for (StatusUpdate update : allocation.writes()) {
      Service service = update.service();
      Unassigned unassigned = allocation.unassigned().get(service.key());
      Map<String, ServiceCondition> conditions =
          CurrentConditions.allocatedAndAnnounced(update, unassigned, unannounced);
      StatusUpdate write = update.withConditions(withNodeRuleConditions(service, conditions));
      if (unannounced.isEmpty() && !update.ingress().isEmpty()) {
        backfill.markIncomplete(service.key());
      }
      events.onWrite(write);
      writes.add(write);
    }
    return writes;
  }

  /**
   * Returns the status writes that change only conditions, and records them as pending. Services
   * that have a pending write already are skipped.
   *
   * @param unannounced the reason for each Service that is not announced; an empty Optional if the
   *     allocator has not made a plan yet
   */
  public List<StatusUpdate> conditionWrites(
      ClusterSnapshot snapshot,
      Predicate<Service> isManaged,
      AllocationResult allocation,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    retainServices(snapshot);
    backfill.beginPass(snapshot.services().keySet(), unannounced.isPresent(), nanos);
    Set<ServiceKey> scope = snapshot.changedServices(last);
    last = snapshot;
    scope.addAll(open);
    unannounced.ifPresent(reasons -> scope.addAll(reasons.keySet()));
    if (backfill.admitsAny()) {
      scope.addAll(lacking);
    }
    open = new HashSet<>();
    scope.forEach(lacking::remove);
    List<StatusUpdate> writes = decide(scope, isManaged, allocation, unannounced, nanos);
    if (check.isDue()) {
      List<ServiceKey> others =
          snapshot.services().keySet().stream().filter(key -> !scope.contains(key)).toList();
      List<StatusUpdate> missed = decide(others, isManaged, allocation, unannounced, nanos);
      check.compare("conditions", Set.of(), Set.copyOf(missed));
      writes.addAll(missed);
    }
    return writes;
  }

  private List<StatusUpdate> decide(
      Collection<ServiceKey> services,
      Predicate<Service> isManaged,
      AllocationResult allocation,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    List<StatusUpdate> writes = new ArrayList<>();
    for (ServiceKey key : services) {
      Service service = last.services().get(key);
      if (service == null) {
        continue;
      }
      boolean isAddressWritePending = allocation.state().pendingWrites().containsKey(key);
      if (isAddressWritePending || isConditionWritePending(service)) {
        open.add(key);
        continue;
      }
      pendingWrites.remove(key);
      Map<String, ServiceCondition> conditions = service.conditions();
      if (!service.loadBalancer()) {
        conditions = Map.of();
      } else if (isManaged.test(service)) {
        conditions =
            hasNoProblem(service, unannounced)
                ? ofHealthyService(service, unannounced)
                : ofServiceWithProblem(
                    service, allocation.unassigned().get(key), unannounced, nanos);
        conditions = withNodeRuleConditions(service, conditions);
      }
      if (!conditions.equals(service.conditions())) {
        StatusUpdate write = keepingAddresses(service).withConditions(conditions);
        events.onWrite(write);
        pendingWrites.put(key, write);
        open.add(key);
        writes.add(write);
      }
    }
    return writes;
  }

  /**
   * Sets the conditions {@code Spread} and {@code VirtualMAC} that Services should have, and
   * returns whether they differ from those of the last call.
   */
  public boolean setNodeRuleConditions(Map<ServiceKey, List<ServiceCondition>> next) {
    boolean changed = !nodeRuleConditions.equals(Optional.of(next));
    if (changed) {
      open.addAll(next.keySet());
      open.addAll(nodeRuleConditions.map(Map::keySet).orElseGet(last.services()::keySet));
    }
    nodeRuleConditions = Optional.of(next);
    return changed;
  }

  /** Records the result of a status write. If it failed, the next allocation pass repeats it. */
  public void onWriteResult(StatusUpdate update, StatusResult result) {
    if (result instanceof StatusResult.Failed) {
      pendingWrites.remove(update.service().key(), update);
    }
  }

  /**
   * Returns the snapshot as if each Service in {@code writes} that has no EndpointSlice had a ready
   * pod on every node. A new Service gets its address before Kubernetes has created its
   * EndpointSlice, and must not be reported as having no pods for that reason.
   */
  public static ClusterSnapshot withExpectedEndpoints(
      ClusterSnapshot snapshot, List<StatusUpdate> writes) {
    Map<ServiceKey, Endpoints> expected = new HashMap<>();
    for (StatusUpdate update : writes) {
      ServiceKey key = update.service().key();
      if (!snapshot.endpoints().containsKey(key)) {
        expected.put(key, new Endpoints(true, new TreeSet<>(snapshot.nodes().keySet())));
      }
    }
    return snapshot.withChangedEndpoints(expected);
  }

  /**
   * Returns whether the Service has an address, is announced, and shows no false condition. This is
   * the fast path for nearly all Services.
   */
  private static boolean hasNoProblem(
      Service service, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    return !service.ingress().isEmpty()
        && unannounced.isPresent()
        && !unannounced.get().containsKey(service.key())
        && service.conditions().values().stream().allMatch(ServiceCondition::holds);
  }

  /**
   * Returns the conditions for a Service that has an address and is announced. They stay as they
   * are, unless {@code Allocated} or {@code Announced} is missing and the rate limit of {@link
   * ConditionBackfill} allows adding it now.
   */
  private Map<String, ServiceCondition> ofHealthyService(
      Service service, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    grace.end(service.key());
    if (ConditionBackfill.isNeededBy(service)) {
      lacking.add(service.key());
    }
    return backfill.admit(service)
        ? CurrentConditions.allocatedAndAnnounced(keepingAddresses(service), null, unannounced)
        : service.conditions();
  }

  /** Returns the conditions of a Service that has a problem, may have one, or still shows one. */
  private Map<String, ServiceCondition> ofServiceWithProblem(
      Service service,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    open.add(service.key());
    Map<String, ServiceCondition> conditions = new HashMap<>(service.conditions());
    Optional<ServiceCondition> allocated =
        CurrentConditions.allocated(keepingAddresses(service), unassigned);
    Optional<ServiceCondition> announced =
        grace.filter(
            service, CurrentConditions.announced(service, service.ingress(), unannounced), nanos);
    updateIfProblem(conditions, ServiceCondition.ALLOCATED, allocated);
    updateIfProblem(conditions, ServiceCondition.ANNOUNCED, announced);
    if (!conditions.equals(service.conditions())) {
      // The status is written anyway, so add any true condition that it lacks. Such a condition
      // alone would not be worth a write.
      Stream.of(allocated, announced)
          .flatMap(Optional::stream)
          .forEach(condition -> conditions.putIfAbsent(condition.type(), condition));
    }
    return conditions;
  }

  /**
   * Updates one of a Service's conditions to {@code current} if the old or the new value is false,
   * so that only a change that concerns a problem causes a status write. Removes the condition if
   * {@code current} is empty.
   */
  private static void updateIfProblem(
      Map<String, ServiceCondition> conditions, String type, Optional<ServiceCondition> current) {
    ServiceCondition shown = conditions.get(type);
    boolean wasFalse = shown != null && !shown.holds();
    if (current.isEmpty()) {
      conditions.remove(type);
    } else if (wasFalse || !current.get().holds()) {
      conditions.put(type, current.get());
    }
  }

  /** Returns the conditions with {@code Spread} and {@code VirtualMAC} brought up to date. */
  private Map<String, ServiceCondition> withNodeRuleConditions(
      Service service, Map<String, ServiceCondition> conditions) {
    Collection<ServiceCondition> desired =
        nodeRuleConditions.isPresent()
            ? nodeRuleConditions.get().getOrDefault(service.key(), List.of())
            : service.conditions().values();
    Map<String, ServiceCondition> all = new HashMap<>(conditions);
    ServiceCondition.OF_NODE_RULES.forEach(all::remove);
    for (ServiceCondition condition : desired) {
      if (ServiceCondition.OF_NODE_RULES.contains(condition.type())) {
        all.put(condition.type(), condition);
      }
    }
    return all.equals(conditions) ? conditions : all;
  }

  /**
   * Returns whether conditions were written on the basis of this {@code resourceVersion} of the
   * Service, so that the watch has yet to deliver the result.
   */
  private boolean isConditionWritePending(Service service) {
    StatusUpdate update = pendingWrites.get(service.key());
    return update != null
        && update.service().resourceVersion().equals(service.resourceVersion())
        && update.service().uid().equals(service.uid());
  }

  private void retainServices(ClusterSnapshot snapshot) {
    Set<ServiceKey> services = snapshot.services().keySet();
    pendingWrites.keySet().retainAll(services);
    grace.retain(services);
    events.retain(services);
  }

  private static StatusUpdate keepingAddresses(Service service) {
    return new StatusUpdate(service, service.ingress(), Annotations.allocatedFrom(service));
  }
}
