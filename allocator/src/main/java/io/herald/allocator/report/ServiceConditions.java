package io.herald.allocator.report;

import io.herald.actors.api.Event;
import io.herald.actors.api.StatusResult;
import io.herald.actors.api.StatusUpdate;
import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Endpoints;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceCondition;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.Annotations;
import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.placement.Unannounced.Cause;
import java.time.Duration;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the conditions {@code Allocated}, {@code Announced}, {@code Spread} and {@code
 * VirtualMAC}; allocator/DESIGN.md says when they are written. Not thread-safe.
 */
public final class ServiceConditions {

  /** The delay before a problem is reported. Replaced pods and speakers are back by then. */
  static final Duration GRACE = Duration.ofSeconds(5);

  /** How long pods may take to start and pull their images before a lack of them is reported. */
  static final Duration POD_START_GRACE = Duration.ofMinutes(1);

  private static final Set<String> WITHOUT_EVENT =
      Set.of(
          Cause.NO_ENDPOINTS.toString(),
          Cause.NO_SUCH_INTERFACE.toString(),
          Cause.NO_USABLE_INTERFACE.toString());

  /** How long a term waits before it adds conditions to adopted Services. */
  static final Duration ADOPTION_DELAY = Duration.ofMinutes(1);

  /** The interval between batches of adopted Services that get their conditions. */
  static final Duration ADOPTION_INTERVAL = Duration.ofSeconds(5);

  /** This is two per second, so ten thousand Services take an hour and a half. */
  static final int ADOPTION_BATCH = 10;

  /** Limits the incomplete Services that one pass completes, since new addresses come first. */
  static final int COMPLETION_BATCH = 50;

  private static final int MAX_MESSAGE_LENGTH = 1000;

  private final Consumer<Event> publish;
  private final String node;
  private final Map<ServiceKey, StatusUpdate> pendingWrites = new HashMap<>();
  private final Map<ServiceKey, Problem> problems = new HashMap<>();
  private final Map<ServiceKey, ServiceCondition> published = new HashMap<>();

  /** Services whose address this term wrote before it knew whether it would be announced. */
  private final Set<ServiceKey> incomplete = new HashSet<>();

  /** The data path's conditions of each Service that needs any; empty while unknown. */
  private Optional<Map<ServiceKey, List<ServiceCondition>>> spread = Optional.empty();

  private long nextAdoption;
  private boolean adopting;

  /** A problem that has lasted since {@code nanos}. */
  private record Problem(ServiceCondition condition, long nanos) {}

  public ServiceConditions(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  /**
   * Adds assumed endpoints for new Services to the snapshot. A Service gets its address before
   * Kubernetes has created its EndpointSlice, so a missing slice does not mean missing pods.
   */
  public static ClusterSnapshot expectingEndpoints(ClusterSnapshot now, List<StatusUpdate> writes) {
    Map<ServiceKey, Endpoints> expected = new HashMap<>();
    for (StatusUpdate update : writes) {
      ServiceKey key = update.service().key();
      if (!now.endpoints().containsKey(key)) {
        expected.put(key, new Endpoints(true, new TreeSet<>(now.nodes().keySet())));
      }
    }
    if (expected.isEmpty()) {
      return now;
    }
    expected.putAll(now.endpoints());
    return now.withEndpoints(expected);
  }

  /** Adds the conditions to the allocation's writes; {@code unannounced} is empty if unknown. */
  public List<StatusUpdate> complete(
      AllocationResult allocation, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    List<StatusUpdate> completed = new ArrayList<>();
    for (StatusUpdate update : allocation.writes()) {
      Unassigned unassigned = allocation.unassigned().get(update.service().key());
      StatusUpdate complete =
          update.withConditions(
              withSpread(update.service(), conditions(update, unassigned, unannounced)));
      if (unannounced.isEmpty() && !update.ingress().isEmpty()) {
        incomplete.add(update.service().key());
      }
      publishFailure(complete);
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
    int adoptions = unannounced.isPresent() ? adoptionsDue(nanos) : 0;
    int completions = COMPLETION_BATCH;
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
        if (!isHealthy(service, unannounced)) {
          conditions =
              updatedConditions(service, allocation.unassigned().get(key), unannounced, nanos);
        } else if (isComplete(conditions)) {
          incomplete.remove(key);
        } else if (incomplete.contains(key) && completions > 0) {
          completions--;
          conditions = conditions(unchanged(service), null, unannounced);
        } else if (adoptions > 0) {
          adoptions--;
          conditions = conditions(unchanged(service), null, unannounced);
        }
        conditions = withSpread(service, conditions);
      }
      if (!conditions.equals(service.conditions())) {
        StatusUpdate update = unchanged(service).withConditions(conditions);
        publishFailure(update);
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

  private static boolean isComplete(Map<String, ServiceCondition> conditions) {
    return conditions.containsKey(ServiceCondition.ALLOCATED)
        && conditions.containsKey(ServiceCondition.ANNOUNCED);
  }

  private int adoptionsDue(long nanos) {
    if (!adopting) {
      adopting = true;
      nextAdoption = nanos + ADOPTION_DELAY.toNanos();
    }
    if (nanos - nextAdoption < 0) {
      return 0;
    }
    nextAdoption = nanos + ADOPTION_INTERVAL.toNanos();
    return ADOPTION_BATCH;
  }

  private static Map<String, ServiceCondition> conditions(
      StatusUpdate update,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced) {
    return Stream.of(
            allocated(update, unassigned),
            announced(update.service(), update.ingress(), unannounced))
        .flatMap(Optional::stream)
        .collect(Collectors.toMap(ServiceCondition::type, Function.identity()));
  }

  private void retainServices(ClusterSnapshot snapshot) {
    Set<ServiceKey> services = snapshot.services().keySet();
    pendingWrites.keySet().retainAll(services);
    problems.keySet().retainAll(services);
    published.keySet().retainAll(services);
    incomplete.retainAll(services);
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

  /** Checks quickly whether there is nothing to report, as is true for nearly every Service. */
  private boolean isHealthy(Service service, Optional<Map<ServiceKey, Unannounced>> unannounced) {
    boolean healthy =
        !service.ingress().isEmpty()
            && unannounced.isPresent()
            && !unannounced.get().containsKey(service.key())
            && service.conditions().values().stream().allMatch(ServiceCondition::holds);
    if (healthy) {
      problems.remove(service.key());
    }
    return healthy;
  }

  private Map<String, ServiceCondition> updatedConditions(
      Service service,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced,
      long nanos) {
    Map<String, ServiceCondition> conditions = new HashMap<>(service.conditions());
    Optional<ServiceCondition> allocated = allocated(unchanged(service), unassigned);
    Optional<ServiceCondition> announced =
        afterGrace(service, announced(service, service.ingress(), unannounced), nanos);
    put(conditions, ServiceCondition.ALLOCATED, allocated);
    put(conditions, ServiceCondition.ANNOUNCED, announced);
    if (!conditions.equals(service.conditions())) {
      // A true condition does not justify a write of its own, but is added to this one.
      Stream.of(allocated, announced)
          .flatMap(Optional::stream)
          .forEach(each -> conditions.putIfAbsent(each.type(), each));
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

  /** Reports a problem only after its grace period. Until then the condition stays as it is. */
  private Optional<ServiceCondition> afterGrace(
      Service service, Optional<ServiceCondition> now, long nanos) {
    if (now.isEmpty() || now.get().holds()) {
      problems.remove(service.key());
      return now;
    }
    Problem problem = problems.get(service.key());
    if (problem == null || !problem.condition().equals(now.get())) {
      problem = new Problem(now.get(), nanos);
      problems.put(service.key(), problem);
    }
    ServiceCondition shown = service.conditions().get(ServiceCondition.ANNOUNCED);
    return nanos - problem.nanos() >= grace(problem.condition(), shown).toNanos()
        ? now
        : Optional.ofNullable(shown);
  }

  /** Returns the grace period. The long one applies only to Services that were healthy. */
  private static Duration grace(ServiceCondition problem, @Nullable ServiceCondition shown) {
    if (problem.reason().equals(Cause.NODE_CHECK_FAILED.toString())) {
      // The speakers have confirmed the failure already.
      return Duration.ZERO;
    }
    boolean wasHealthy = shown == null || shown.holds();
    return wasHealthy && problem.reason().equals(Cause.NO_ENDPOINTS.toString())
        ? POD_START_GRACE
        : GRACE;
  }

  private static Optional<ServiceCondition> allocated(
      StatusUpdate update, @Nullable Unassigned unassigned) {
    if (!update.service().loadBalancer()) {
      return Optional.empty();
    }
    if (!update.ingress().isEmpty()) {
      return Optional.of(
          new ServiceCondition(
              ServiceCondition.ALLOCATED,
              true,
              "IPAllocated",
              update.pool().map(pool -> "from pool \"" + pool + "\"").orElse("")));
    }
    // Without a reason the decision is still pending, so an earlier failure is kept.
    return unassigned == null
        ? Optional.ofNullable(update.service().conditions().get(ServiceCondition.ALLOCATED))
            .filter(shown -> !shown.holds())
        : Optional.of(
            refused(ServiceCondition.ALLOCATED, "AllocationFailed", unassigned.toString()));
  }

  private static Optional<ServiceCondition> announced(
      Service service,
      List<IpAddress> addresses,
      Optional<Map<ServiceKey, Unannounced>> unannounced) {
    if (addresses.isEmpty() || !service.loadBalancer()) {
      return Optional.empty();
    }
    if (unannounced.isEmpty()) {
      return Optional.ofNullable(service.conditions().get(ServiceCondition.ANNOUNCED));
    }
    Unannounced problem = unannounced.get().get(service.key());
    return Optional.of(
        problem == null
            ? new ServiceCondition(
                ServiceCondition.ANNOUNCED,
                true,
                "NodeAssigned",
                "a node announces it while one of its pods is ready")
            : refused(ServiceCondition.ANNOUNCED, problem.cause().toString(), problem.toString()));
  }

  private static ServiceCondition refused(String type, String reason, String message) {
    return new ServiceCondition(
        type,
        false,
        reason,
        message.length() <= MAX_MESSAGE_LENGTH
            ? message
            : message.substring(0, MAX_MESSAGE_LENGTH) + "…");
  }

  /**
   * Publishes one event that explains why the Service is not announced. Some causes get none: pods
   * that do not serve are the user's concern, missing interfaces have their own event, and a lack
   * of usable interfaces is reported for the node rather than for each Service.
   */
  private void publishFailure(StatusUpdate update) {
    Service service = update.service();
    ServiceCondition announced = update.conditions().get(ServiceCondition.ANNOUNCED);
    if (announced == null || announced.holds()) {
      published.remove(service.key());
      return;
    }
    if (announced.equals(service.conditions().get(ServiceCondition.ANNOUNCED))) {
      return;
    }
    ServiceCondition lastPublished = published.put(service.key(), announced);
    if (!announced.equals(lastPublished) && !WITHOUT_EVENT.contains(announced.reason())) {
      publish.accept(
          new Event(
              service.ref(),
              Event.Type.WARNING,
              "announceFailed",
              announced.message(),
              Event.SPEAKER,
              node));
    }
  }
}
