package io.herald.allocator.report;

import io.herald.model.api.Event;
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

  /** The number of rejections that causes an event. A single one may be transient. */
  private static final int EVENT_THRESHOLD = 2;

  private final Consumer<Event> publish;
  private final String node;
  private final Map<ServiceKey, Integer> refusals = new HashMap<>();

  public RefusedStatuses(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  /** Records that the server rejected the status. The caller retries the write. */
  public void refused(StatusUpdate update, String reason) {
    if (refusals.merge(update.service().key(), 1, Integer::sum) == EVENT_THRESHOLD) {
      publish.accept(
          new Event(
              update.service().ref(),
              Event.Type.WARNING,
              "StatusRefused",
              "the API server rejects the status with the addresses "
                  + update.ingress()
                  + "; retrying: "
                  + reason,
              Event.ALLOCATOR,
              node));
    }
  }

  /** Resets the count after the server accepted a status or the Service has changed. */
  public void reset(ServiceKey service) {
    refusals.remove(service);
  }
}
