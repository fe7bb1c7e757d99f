package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The strategy for Events. One collection is served as {@code v1} and, with other field names, as
 * {@code events.k8s.io/v1}.
 */
final class EventStrategy implements Strategy {
  private static final Map<String, String> CORE_TO_NEW = new LinkedHashMap<>();

  static {
    CORE_TO_NEW.put("involvedObject", "regarding");
    CORE_TO_NEW.put("message", "note");
    CORE_TO_NEW.put("reportingComponent", "reportingController");
    CORE_TO_NEW.put("source", "deprecatedSource");
    CORE_TO_NEW.put("firstTimestamp", "deprecatedFirstTimestamp");
    CORE_TO_NEW.put("lastTimestamp", "deprecatedLastTimestamp");
    CORE_TO_NEW.put("count", "deprecatedCount");
  }

  private final boolean core;

  /**
   * Creates the strategy for {@code v1} if {@code core} is true, otherwise for {@code
   * events.k8s.io/v1}. Events are stored in the core form.
   */
  EventStrategy(boolean core) {
    this.core = core;
  }

  @Override
  public ObjectNode toWire(ObjectNode stored) {
    if (core) {
      return stored;
    }
    ObjectNode wire = renamed(stored, CORE_TO_NEW);
    return wire.put("apiVersion", "events.k8s.io/v1");
  }

  @Override
  public ObjectNode fromWire(ObjectNode wire) {
    if (core) {
      return wire;
    }
    Map<String, String> back = new LinkedHashMap<>();
    CORE_TO_NEW.forEach((old, renamed) -> back.put(renamed, old));
    return renamed(wire, back).put("apiVersion", "v1");
  }

  private static ObjectNode renamed(ObjectNode object, Map<String, String> names) {
    ObjectNode result = Json.object();
    for (var field : Json.fields(object)) {
      result.set(names.getOrDefault(field.getKey(), field.getKey()), field.getValue());
    }
    return result;
  }
}
