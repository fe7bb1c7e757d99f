package io.herald.allocator.report;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tells users that Herald has no valid configuration, through an event on each Service that waits
 * for an address, since that is where they look. Not thread-safe.
 */
public final class MissingConfiguration {
  private static final int MAX_WRITES = 50;

  private final Consumer<Event> publish;
  private final String node;
  private final Set<ServiceKey> notifiedServices = new HashSet<>();

  public MissingConfiguration(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  public void update(ClusterSnapshot snapshot, Predicate<Service> isManaged) {
    if (snapshot.configuration().isPresent()) {
      notifiedServices.clear();
      return;
    }
    notifiedServices.retainAll(snapshot.services().keySet());
    String why = reason(snapshot);
    snapshot.services().values().stream()
        .filter(isManaged)
        .filter(service -> service.ingress().isEmpty() && !service.foreignIngress())
        .filter(service -> notifiedServices.add(service.key()))
        .forEach(service -> publish.accept(event(service, why)));
  }

  /**
   * Returns up to {@link #MAX_WRITES} status writes that change {@code Announced} from true to
   * false. Call it only if there is neither a valid configuration nor a plan, as after all speakers
   * have restarted with an invalid configuration. Nothing is announced then, whatever the statuses
   * say.
   */
  public static List<StatusUpdate> unannouncedWrites(
      ClusterSnapshot snapshot, Predicate<Service> isManaged) {
    ServiceCondition silent =
        new ServiceCondition(
            ServiceCondition.ANNOUNCED,
            false,
            ProblemCode.INVALID_CONFIGURATION.label(),
            reason(snapshot));
    return snapshot.services().values().stream()
        .filter(isManaged)
        .filter(service -> service.conditions().getOrDefault(silent.type(), silent).holds())
        .limit(MAX_WRITES)
        .map(
            service -> {
              Map<String, ServiceCondition> conditions = new HashMap<>(service.conditions());
              conditions.put(silent.type(), silent);
              return new StatusUpdate(
                      service, service.ingress(), Annotations.allocatedFrom(service))
                  .withConditions(conditions);
            })
        .toList();
  }

  private static String reason(ClusterSnapshot snapshot) {
    return snapshot.problems().stream()
        .filter(ConfigurationProblem::isInvalidating)
        .findFirst()
        .map(ConfigurationProblem::toString)
        .orElse("there is no configuration yet");
  }

  private Event event(Service service, String why) {
    return new Event(
        service.ref(),
        Event.Type.WARNING,
        EventReason.ALLOCATION_FAILED,
        "Failed to allocate IP for \"%s\": %s".formatted(service.key(), why),
        Event.ALLOCATOR,
        node);
  }
}
