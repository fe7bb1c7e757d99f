package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@code status.conditions} of custom resources from and to JSON. A condition's {@code
 * lastTransitionTime} changes only when its {@code status} field does, for example from True to
 * False.
 */
final class Conditions {

  private static final int MAX_MESSAGE_LENGTH = 8_000;

  private Conditions() {}

  /** A condition without its type and transition time. */
  record Condition(String status, String reason, String message) {}

  static Map<String, Condition> read(JsonObject status) {
    Map<String, Condition> conditions = new LinkedHashMap<>();
    for (JsonObject condition : Json.objects(status, "conditions")) {
      conditions.put(
          Json.text(condition, "type"),
          new Condition(
              Json.text(condition, "status"),
              Json.text(condition, "reason"),
              Json.text(condition, "message")));
    }
    return conditions;
  }

  /**
   * Returns the conditions, which are given by type, as JSON.
   *
   * @param before the object's current {@code status}, from which each condition keeps its
   *     transition time unless it changes between True and False
   */
  static JsonArray write(Map<String, Condition> conditions, JsonObject before, Instant now) {
    Map<String, JsonObject> earlier = new TreeMap<>();
    Json.objects(before, "conditions")
        .forEach(condition -> earlier.put(Json.text(condition, "type"), condition));
    JsonArray array = new JsonArray();
    conditions.forEach(
        (type, condition) -> {
          array.add(
              object(
                  field("type", type),
                  field("status", condition.status()),
                  field("reason", condition.reason()),
                  field("message", condition.message()),
                  field("lastTransitionTime", since(earlier.get(type), condition.status(), now))));
        });
    return array;
  }

  private static String since(@Nullable JsonObject earlier, String status, Instant now) {
    String time = earlier == null ? "" : Json.text(earlier, "lastTransitionTime");
    return earlier != null && !time.isEmpty() && Json.text(earlier, "status").equals(status)
        ? time
        : now.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  static String lines(Collection<ConfigurationProblem> problems) {
    return shorten(
        problems.stream()
            .map(ConfigurationProblem::toString)
            .distinct()
            .collect(Collectors.joining("\n")));
  }

  static String shorten(String text) {
    return text.length() <= MAX_MESSAGE_LENGTH ? text : text.substring(0, MAX_MESSAGE_LENGTH) + "…";
  }
}
