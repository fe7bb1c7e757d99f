package io.herald.allocator.report;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced.Cause;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Publishes the event {@code announceFailed} when a Service's condition {@code Announced} becomes
 * false. Not thread-safe.
 */
final class AnnounceFailedEvents {
  private static final Set<String> WITHOUT_EVENT =
      Set.of(
          Cause.NO_ENDPOINTS.toString(),
          Cause.NO_SUCH_INTERFACE.toString(),
          Cause.NO_USABLE_INTERFACE.toString());

  private final Consumer<Event> publish;
  private final String node;
  private final Map<ServiceKey, ServiceCondition> published = new HashMap<>();

  AnnounceFailedEvents(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  /**
   * Publishes {@code announceFailed} if this status write sets {@code Announced} to false, or
   * changes the explanation. Three reasons get no such event: {@code NoEndpoints} is the user's
   * concern, {@code NoSuchInterface} has an event of its own with MetalLB's text, and {@code
   * NoUsableInterface} is reported once on the Node instead of on each Service.
   */
  void onWrite(StatusUpdate update) {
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
              EventReason.ANNOUNCE_FAILED,
              announced.message(),
              Event.SPEAKER,
              node));
    }
  }

  void retain(Set<ServiceKey> services) {
    published.keySet().retainAll(services);
  }
}
