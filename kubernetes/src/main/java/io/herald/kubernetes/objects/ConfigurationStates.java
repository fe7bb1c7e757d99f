package io.herald.kubernetes.objects;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.configuration.BgpExtras;
import io.herald.configuration.ConfigurationReader;
import io.herald.kubernetes.objects.Conditions.Condition;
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
 * Computes the changes that make the ConfigurationState objects match a report. One object is
 * called {@code controller}, as with MetalLB, and the others {@code speaker-NODE}. The speakers
 * have the same result, because one allocator reads the configuration for all of them.
 */
final class ConfigurationStates {

  static final String COMPONENT = "metallb.io/component-type";
  static final String NODE = "metallb.io/node-name";

  /** The condition whose message names the allocator's node. */
  static final String ALLOCATING = "allocating";

  private static final String CONTROLLER = "controller";
  private static final String SPEAKER = "speaker-";
  private static final String API_VERSION = "metallb.io/v1beta1";
  private static final int MAX_NAME_LENGTH = 253;
  private static final int MAX_LABEL_LENGTH = 63;

  /** MetalLB's controller does not read these kinds, so their errors leave it valid. */
  private static final Set<String> SPEAKER_KINDS =
      Set.of("BGPPeer", "BGPAdvertisement", "BFDProfile", "L2Advertisement");

  private ConfigurationStates() {}

  sealed interface Change {
    String name();

    /** Creates a missing object and then patches it, because a create drops the status. */
    record Create(String name, JsonObject object, JsonObject patch) implements Change {}

    record Patch(String name, JsonObject patch) implements Change {}

    /** Deletes the object of a node that no longer exists. */
    record Delete(String name) implements Change {}
  }

  /** Returns the changes that the objects need. {@code node} is the allocator's node. */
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
   * Updates only the allocator's node, ahead of the first report, because an admission policy may
   * allow only that node to write the status of a Service.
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

  /** MetalLB calls a configuration without pools valid. */
  private static boolean isError(ConfigurationProblem problem) {
    return problem.isError() && !ConfigurationReader.isLackOfPools(problem);
  }

  private static boolean isOnlyForSpeakers(ObjectRef object) {
    return SPEAKER_KINDS.contains(object.kind())
        || (object.kind().equals("ConfigMap") && object.name().equals(BgpExtras.NAME));
  }

  private static String name(JsonObject object) {
    return Json.text(Json.child(object, "metadata"), "name");
  }
}
