package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.writers.Conditions.Condition;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Computes the status conditions of custom resources that have configuration problems. An object
 * with an error gets {@code Valid=False}, and one with a warning gets {@code WarningsAbsent=False}.
 * When the problem is fixed, the condition is removed instead of being set to True, so an object
 * that never had a problem is never written.
 */
final class ObjectConditions {

  static final String VALID = "Valid";
  static final String WARNINGS_ABSENT = "WarningsAbsent";

  /**
   * The field of a pool's status that {@code kubectl get} shows. The CRD gives it the default True,
   * so a valid pool needs no write for it.
   */
  private static final String COLUMN = "valid";

  private ObjectConditions() {}

  /**
   * Groups the problems by the kind and name of their object. Problems that do not concern a custom
   * resource in {@code namespace} are omitted.
   */
  static Map<ResourceKind, Map<String, List<ConfigurationProblem>>> byObject(
      Collection<ConfigurationProblem> problems, String namespace) {
    Map<ResourceKind, Map<String, List<ConfigurationProblem>>> found =
        new EnumMap<>(ResourceKind.class);
    for (ConfigurationProblem problem : problems) {
      if (problem.object().namespace().equals(namespace)) {
        ResourceKind.of(problem.object().kind())
            .ifPresent(
                kind ->
                    found
                        .computeIfAbsent(kind, none -> new TreeMap<>())
                        .computeIfAbsent(problem.object().name(), none -> new ArrayList<>())
                        .add(problem));
      }
    }
    return found;
  }

  record Patch(String name, JsonObject patch) {}

  /**
   * Returns a status patch for each of the {@code objects}, which are of one kind, whose conditions
   * do not match its problems. {@code problems} is keyed by object name.
   */
  static List<Patch> patches(
      Map<String, List<ConfigurationProblem>> problems, List<JsonObject> objects, Instant now) {
    List<Patch> patches = new ArrayList<>();
    for (JsonObject object : objects) {
      String name = Json.text(object, "metadata", "name");
      JsonObject before = Json.child(object, "status");
      Map<String, Condition> conditions = Conditions.read(before);
      Map<String, Condition> next = new LinkedHashMap<>(conditions);
      Map<Boolean, List<ConfigurationProblem>> found =
          problems.getOrDefault(name, List.of()).stream()
              .collect(Collectors.partitioningBy(ConfigurationProblem::isError));
      set(next, VALID, "ConfigurationError", found.get(true));
      set(next, WARNINGS_ABSENT, "ConfigurationWarning", found.get(false));
      boolean invalidPool =
          found.getOrDefault(true, List.of()).stream()
              .anyMatch(problem -> problem.object().kind().equals("IPAddressPool"));
      boolean shownInvalid = Json.text(before, COLUMN).equals("False");
      // An older CRD drops the column's field, so a missing field alone causes no write.
      if (!next.equals(conditions) || (before.has(COLUMN) && shownInvalid != invalidPool)) {
        JsonArray written = next.isEmpty() ? null : Conditions.write(next, before, now);
        JsonObject status = object(field("conditions", written));
        if (invalidPool || shownInvalid) {
          status.addProperty(COLUMN, invalidPool ? "False" : "True");
        }
        patches.add(new Patch(name, object(field("status", status))));
      }
    }
    return patches;
  }

  private static void set(
      Map<String, Condition> conditions,
      String type,
      String reason,
      List<ConfigurationProblem> problems) {
    if (problems.isEmpty()) {
      conditions.remove(type);
    } else {
      conditions.put(type, new Condition("False", reason, Conditions.lines(problems)));
    }
  }
}
