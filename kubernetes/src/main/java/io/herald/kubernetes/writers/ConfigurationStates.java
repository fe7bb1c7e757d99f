package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.configuration.BgpExtras;
import io.herald.configuration.ConfigurationReader;
import io.herald.kubernetes.writers.Conditions.Condition;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes the writes that make MetalLB's ConfigurationState objects show the current configuration
 * problems. As with MetalLB, one object is called {@code controller}, and each speaker has one
 * called {@code speaker-NODE}. All speakers' objects show the same result, because the allocator
 * reads the configuration for all of them.
 */
final class ConfigurationStates {

  static final String COMPONENT = "metallb.io/component-type";
  static final String NODE = "metallb.io/node-name";

  /**
   * The type of the condition, in the ConfigurationState {@code controller}, whose message is the
   * name of the allocator's node.
   */
  static final String ALLOCATING = "allocating";

  private static final String CONTROLLER = "controller";
  private static final String SPEAKER = "speaker-";
  private static final String API_VERSION = "metallb.io/v1beta1";
  private static final int MAX_NAME_LENGTH = 253;
  private static final int MAX_LABEL_LENGTH = 63;

  /**
   * The kinds whose errors do not make the ConfigurationState {@code controller} invalid, but only
   * the speakers' objects. This matches MetalLB, whose controller does not read these kinds.
   */
  private static final Set<String> SPEAKER_KINDS =
      Set.of("BGPPeer", "BGPAdvertisement", "BFDProfile", "L2Advertisement");

  private ConfigurationStates() {}

  sealed interface Change {
    String name();

    /**
     * Creates a missing ConfigurationState and then patches its status, because the server ignores
     * the status in a create request.
     */
    record Create(String name, JsonObject object, JsonObject patch) implements Change {}

    record Patch(String name, JsonObject patch) implements Change {}

    /** Deletes the ConfigurationState of a node that no longer exists. */
    record Delete(String name) implements Change {}
  }

  /**
   * Returns the writes that make the {@code existing} ConfigurationState objects match {@code
   * report}.
   *
   * @param node the allocator's node
   */
  static List<Change> changes(
      ConfigurationReport report,
      String namespace,
      String node,
      List<JsonObject> existing,
      Instant now) {
    Map<String, JsonObject> found = new TreeMap<>();
    existing.forEach(object -> found.put(name(object), object));
    List<Change> changes = new ArrayList<>();
    Map<String, Condition> controller = conditions(report, true);
    controller.put(ALLOCATING, allocating(node));
    Map<String, Map<String, Condition>> desired = new TreeMap<>(Map.of(CONTROLLER, controller));
    report.speakers().stream()
        .map(SPEAKER::concat)
        .filter(name -> name.length() <= MAX_NAME_LENGTH)
        .forEach(name -> desired.put(name, conditions(report, false)));
    desired.forEach(
        (name, conditions) -> {
          JsonObject object = found.get(name);
          JsonObject before = object == null ? new JsonObject() : Json.child(object, "status");
          String summary = summary(report, name.equals(CONTROLLER));
          String result = summary.isEmpty() ? "Valid" : "Invalid";
          boolean same =
              Json.text(before, "result").equals(result)
                  && Json.text(before, "errorSummary").equals(summary)
                  && Conditions.read(before).equals(conditions);
          JsonObject patch =
              status(
                  field("result", result),
                  field("errorSummary", summary),
                  field("conditions", Conditions.write(conditions, before, now)));
          if (object == null) {
            changes.add(new Change.Create(name, create(name, namespace), patch));
          } else if (!same) {
            changes.add(new Change.Patch(name, patch));
          }
        });
    for (String name : found.keySet()) {
      if (name.startsWith(SPEAKER) && isGone(name.substring(SPEAKER.length()), report)) {
        changes.add(new Change.Delete(name));
      }
    }
    return changes;
  }

  private static Condition allocating(String node) {
    return new Condition("True", "LeaseHeld", node);
  }

  /**
   * Returns the patch that names {@code node} as the allocator's node in the ConfigurationState
   * {@code controller}, or empty if that object is missing or already names it. A new allocator
   * sends this patch before it has read the configuration, because an admission policy may allow
   * only the named node to write the status of Services.
   */
  static Optional<Change> initialChange(String node, List<JsonObject> existing, Instant now) {
    return existing.stream()
        .filter(object -> name(object).equals(CONTROLLER))
        .map(object -> Json.child(object, "status"))
        .filter(before -> !allocating(node).equals(Conditions.read(before).get(ALLOCATING)))
        .findFirst()
        .map(
            before -> {
              Map<String, Condition> conditions = Conditions.read(before);
              conditions.put(ALLOCATING, allocating(node));
              return new Change.Patch(
                  CONTROLLER,
                  status(field("conditions", Conditions.write(conditions, before, now))));
            });
  }

  private static boolean isGone(String node, ConfigurationReport report) {
    return !report.nodes().contains(node) && !report.speakers().contains(node);
  }

  private static JsonObject status(Json.Field... fields) {
    return object(field("status", object(fields)));
  }

  private static JsonObject create(String name, String namespace) {
    boolean isSpeaker = name.startsWith(SPEAKER);
    JsonObject labels = object(field(COMPONENT, isSpeaker ? "speaker" : CONTROLLER));
    String node = name.substring(isSpeaker ? SPEAKER.length() : name.length());
    if (!node.isEmpty() && node.length() <= MAX_LABEL_LENGTH) {
      labels.addProperty(NODE, node);
    }
    return object(
        field("apiVersion", API_VERSION),
        field("kind", "ConfigurationState"),
        field(
            "metadata",
            object(field("name", name), field("namespace", namespace), field("labels", labels))));
  }

  private static Map<String, Condition> conditions(ConfigurationReport report, boolean controller) {
    Map<String, Condition> conditions = new LinkedHashMap<>();
    String summary = summary(report, controller);
    String errors = summary.isEmpty() ? "" : "configuration error: " + summary;
    conditions.put(
        controller ? "poolReconcilerValid" : "configReconcilerValid",
        condition("ConfigurationError", Conditions.shorten(errors)));
    if (controller) {
      String warnings =
          Conditions.lines(
              report.problems().stream().filter(problem -> !isError(problem)).toList());
      conditions.put("warningsAbsent", condition("ConfigurationWarning", warnings));
    }
    return conditions;
  }

  private static Condition condition(String reason, String wrong) {
    return wrong.isEmpty()
        ? new Condition("True", "Reconciled", "")
        : new Condition("False", reason, wrong);
  }

  private static String summary(ConfigurationReport report, boolean controller) {
    return Conditions.lines(
        report.problems().stream()
            .filter(ConfigurationStates::isError)
            .filter(problem -> !controller || !isOnlyForSpeakers(problem.object()))
            .toList());
  }

  /**
   * Returns whether the problem makes a ConfigurationState invalid. The lack of any pool does not,
   * because MetalLB reports such a configuration as valid.
   */
  private static boolean isError(ConfigurationProblem problem) {
    return problem.isError() && !ConfigurationReader.isLackOfPools(problem);
  }

  private static boolean isOnlyForSpeakers(ObjectRef object) {
    return SPEAKER_KINDS.contains(object.kind())
        || (object.kind().equals("ConfigMap") && object.name().equals(BgpExtras.NAME));
  }

  private static String name(JsonObject object) {
    return Json.text(object, "metadata", "name");
  }
}
