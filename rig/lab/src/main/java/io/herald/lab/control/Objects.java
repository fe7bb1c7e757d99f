package io.herald.lab.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Reads and writes Kubernetes objects as JSON trees. */
final class Objects {
  private Objects() {}

  static String name(JsonNode object) {
    return Json.text(object, "metadata", "name");
  }

  static String namespace(JsonNode object) {
    return Json.text(object, "metadata", "namespace");
  }

  static String key(JsonNode object) {
    return namespace(object) + "/" + name(object);
  }

  static String uid(JsonNode object) {
    return Json.text(object, "metadata", "uid");
  }

  static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Whether the object has every label of the selector. An empty selector matches nothing. */
  static boolean matches(JsonNode selector, JsonNode object) {
    if (selector.isEmpty()) {
      return false;
    }
    var labels = Json.at(object, "metadata", "labels");
    for (var entry : Json.fields(selector)) {
      if (!entry.getValue().asText().equals(labels.path(entry.getKey()).asText(null))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Writes an object unless the stored one already matches.
   *
   * @param stored the stored object with that kind, namespace and name, or null if there is none
   */
  static void apply(ApiServer api, ObjectNode object, @Nullable ObjectNode stored) {
    if (stored == null || !contains(stored, object)) {
      api.apply(object);
    }
  }

  /** Whether {@code whole} contains everything in {@code part}. */
  private static boolean contains(JsonNode whole, JsonNode part) {
    if (part.isObject()) {
      for (var entry : Json.fields(part)) {
        if (!contains(whole.path(entry.getKey()), entry.getValue())) {
          return false;
        }
      }
      return true;
    }
    if (part.isArray()) {
      if (whole.size() != part.size()) {
        return false;
      }
      for (int i = 0; i < part.size(); i++) {
        if (!contains(whole.path(i), part.path(i))) {
          return false;
        }
      }
      return true;
    }
    return whole.equals(part);
  }

  /** Sets a condition. Its transition time changes only with its status. */
  static void condition(ObjectNode status, String type, String value, String reason) {
    var conditions = status.withArray("conditions");
    ObjectNode condition = null;
    for (var each : conditions) {
      if (each.path("type").asText().equals(type)) {
        condition = (ObjectNode) each;
      }
    }
    if (condition == null) {
      condition = conditions.addObject().put("type", type);
    }
    if (!condition.path("status").asText().equals(value)) {
      condition.put("status", value).put("lastTransitionTime", now());
    }
    condition.put("reason", reason).remove("message");
  }

  static boolean hasCondition(JsonNode object, String type) {
    for (var condition : Json.at(object, "status", "conditions")) {
      if (condition.path("type").asText().equals(type)) {
        return condition.path("status").asText().equals("True");
      }
    }
    return false;
  }
}
