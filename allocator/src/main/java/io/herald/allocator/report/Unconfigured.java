package io.herald.allocator.report;

import io.herald.actors.api.Event;
import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Publishes an event on each pending Service while there is no configuration, since that is where
 * users look. Not thread-safe.
 */
public final class Unconfigured {
  private final Consumer<Event> publish;
  private final String node;
  private final Set<ServiceKey> notifiedServices = new HashSet<>();

  public Unconfigured(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  public void update(ClusterSnapshot now, Predicate<Service> isManaged) {
    if (now.configuration().isPresent()) {
      notifiedServices.clear();
      return;
    }
    notifiedServices.retainAll(now.services().keySet());
    String why =
        now.problems().stream()
            .filter(ConfigurationProblem::isInvalidating)
            .findFirst()
            .map(ConfigurationProblem::toString)
            .orElse("there is no configuration yet");
    now.services().values().stream()
        .filter(isManaged)
        .filter(service -> service.ingress().isEmpty() && !service.foreignIngress())
        .filter(service -> notifiedServices.add(service.key()))
        .forEach(service -> publish.accept(event(service, why)));
  }

  private Event event(Service service, String why) {
    return new Event(
        service.ref(),
        Event.Type.WARNING,
        "AllocationFailed",
        "Failed to allocate IP for \"%s\": %s".formatted(service.key(), why),
        Event.ALLOCATOR,
        node);
  }
}
