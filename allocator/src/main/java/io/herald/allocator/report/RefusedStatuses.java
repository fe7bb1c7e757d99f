package io.herald.allocator.report;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells users that the API server refuses a Service's status, for example because of a broken
 * admission webhook. Nothing else would explain why the Service stays pending. Not thread-safe.
 */
public final class RefusedStatuses {

  /**
   * How often the API server must reject a Service's status before an event is published. A single
   * rejection may be transient.
   */
  private static final int EVENT_THRESHOLD = 2;

  private final Consumer<Event> publish;
  private final String node;
  private final Map<ServiceKey, Integer> refusals = new HashMap<>();

  public RefusedStatuses(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  /**
   * Records that the API server has rejected a Service's status, and publishes an event at the
   * second rejection. The caller retries the write.
   */
  public void refused(StatusUpdate update, String reason) {
    if (refusals.merge(update.service().key(), 1, Integer::sum) == EVENT_THRESHOLD) {
      publish.accept(
          new Event(
              update.service().ref(),
              Event.Type.WARNING,
              EventReason.STATUS_REFUSED,
              "the API server rejects the status with the addresses "
                  + update.ingress()
                  + "; retrying: "
                  + reason,
              Event.ALLOCATOR,
              node));
    }
  }

  /**
   * Resets the count of a Service's rejected status writes, after one was accepted or the Service
   * has changed.
   */
  public void reset(ServiceKey service) {
    refusals.remove(service);
  }
}
