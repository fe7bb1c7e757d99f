package io.herald.allocator.allocation;

import io.herald.allocator.allocation.AllocationState.PublishedEvent;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the Kubernetes events of one allocation pass. A one-time event, such as {@code
 * IPAllocated}, is always published. The event for a persistent problem is published once for each
 * distinct message, and again only if the problem ends and recurs. Not thread-safe.
 */
final class EventRecorder {

  private final Map<ObjectRef, Set<PublishedEvent>> previousEvents;
  private final String node;
  private final Map<ObjectRef, Set<PublishedEvent>> current = new HashMap<>();
  private final List<Event> events = new ArrayList<>();
  private final AllocationWarnings warnings =
      new AllocationWarnings(new HashMap<>(), new HashMap<>(), new HashMap<>());

  EventRecorder(Map<ObjectRef, Set<PublishedEvent>> previousEvents, String node) {
    this.previousEvents = previousEvents;
    this.node = node;
  }

  void oneTime(Service service, EventReason reason, String message) {
    publish(service, Event.Type.NORMAL, reason, message);
  }

  void persistent(Service service, Event.Type type, EventReason reason, String message) {
    PublishedEvent published = new PublishedEvent(reason.label(), message);
    if (!wasPublished(service, published)) {
      publish(service, type, reason, message);
    }
    current.computeIfAbsent(service.ref(), unused -> new HashSet<>()).add(published);
  }

  /**
   * Publishes a warning that a part of the Service's request is not met, and returns the warning's
   * message.
   */
  String unmet(Service service, EventReason reason, String field, String what, String fix) {
    String message = (field.isEmpty() ? "" : field + " ") + what + "; " + fix;
    persistent(service, Event.Type.WARNING, reason, message);
    warnings
        .unmetRequests()
        .computeIfAbsent(service.key(), unused -> new ArrayList<>())
        .add(ConfigurationProblem.warning(service.ref(), field, what, fix));
    return message;
  }

  void lost(Service service, String why) {
    oneTime(
        service,
        EventReason.CLEAR_ASSIGNMENT,
        "current IP for %s not allowed by config, will attempt for new IP assignment: %s"
            .formatted(MetalLbFormat.quoted(service.key()), why));
    warnings.lossReasons().merge(service.key(), why, (one, other) -> one + "; " + other);
  }

  AllocationWarnings warnings() {
    return warnings;
  }

  void waiting(Service service, Unassigned why) {
    persistent(service, Event.Type.NORMAL, EventReason.WAITING_FOR_NETWORK, why.toString());
  }

  boolean wasPublished(Service service, PublishedEvent published) {
    return previousEvents.getOrDefault(service.ref(), Set.of()).contains(published);
  }

  /**
   * Keeps the record of the events that were published for a Service that this allocation pass
   * skips, so that the next pass does not publish them again.
   */
  void keepPublished(Service service) {
    Set<PublishedEvent> published = previousEvents.get(service.ref());
    if (published != null) {
      current.computeIfAbsent(service.ref(), unused -> new HashSet<>()).addAll(published);
    }
  }

  List<Event> events() {
    return events;
  }

  /**
   * Returns the events that were published for problems that still exist, by Service. The next
   * allocation pass does not publish these again.
   */
  Map<ObjectRef, Set<PublishedEvent>> published() {
    current.forEach(
        (object, persisting) -> {
          Set<PublishedEvent> kept = new HashSet<>(previousEvents.getOrDefault(object, Set.of()));
          kept.removeIf(
              published ->
                  persisting.stream()
                      .noneMatch(other -> other.reason().equals(published.reason())));
          persisting.addAll(kept);
        });
    return current;
  }

  private void publish(Service service, Event.Type type, EventReason reason, String message) {
    events.add(new Event(service.ref(), type, reason, message, Event.ALLOCATOR, node));
  }

  /** Publishes a warning as {@link #persistent} does. */
  void warn(Service service, EventReason reason, String message) {
    persistent(service, Event.Type.WARNING, reason, message);
  }
}
