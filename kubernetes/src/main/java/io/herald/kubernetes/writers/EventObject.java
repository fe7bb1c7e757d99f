package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.model.api.Event;
import io.herald.model.meta.ObjectRef;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Builds the JSON of a new {@code core/v1} Event. */
final class EventObject {

  private EventObject() {}

  static JsonObject of(Event event, String namespace, String name, String message, Instant when) {
    return object(
        field("apiVersion", "v1"),
        field("kind", "Event"),
        field("metadata", object(field("name", name), field("namespace", namespace))),
        field("involvedObject", reference(event.regarding())),
        field("type", event.type() == Event.Type.WARNING ? "Warning" : "Normal"),
        field("reason", event.reason()),
        field("message", message),
        field("source", object(field("component", event.component()), field("host", event.node()))),
        field("reportingComponent", event.component()),
        field("reportingInstance", event.node()),
        field("firstTimestamp", time(when)),
        field("lastTimestamp", time(when)),
        field("count", 1));
  }

  private static JsonObject reference(ObjectRef ref) {
    JsonObject reference =
        object(
            field("apiVersion", ref.apiVersion()),
            field("kind", ref.kind()),
            field("name", ref.name()));
    if (!ref.namespace().isEmpty()) {
      reference.addProperty("namespace", ref.namespace());
    }
    if (!ref.uid().isEmpty()) {
      reference.addProperty("uid", ref.uid());
    }
    return reference;
  }

  /**
   * Formats a time for the Kubernetes API, truncated to whole seconds as the API server stores it.
   */
  static String time(Instant when) {
    return when.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
