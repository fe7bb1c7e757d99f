package io.herald.commands.install;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.commands.client.InstallRecord;
import io.herald.commands.undo.FieldValues;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of an operator's edits an upgrade keeps. A field is edited if it differs from the
 * manifest that was last applied, so a field that nobody has edited follows the new version. It
 * does no I/O.
 */
final class OperatorEdits {

  private static final List<String> KEPT_FIELDS =
      List.of("tolerations", "nodeSelector", "affinity", "imagePullSecrets");

  /**
   * The DaemonSet to apply.
   *
   * @param kept the names of the edited fields that it keeps
   */
  record Edited(JsonObject daemonSet, List<String> kept) {

    /** Sets these variables of the speaker's container to "false". */
    Edited withFalse(List<String> variables) {
      JsonObject copy = daemonSet.deepCopy();
      JsonObject speaker = container(podSpec(copy), "speaker");
      for (String name : variables) {
        Json.objects(speaker, "env").stream()
            .filter(variable -> Json.text(variable, "name").equals(name))
            .forEach(variable -> variable.addProperty("value", "false"));
        append(speaker, "env", Json.object(Json.field("name", name), Json.field("value", "false")));
      }
      return new Edited(copy, kept);
    }
  }

  private OperatorEdits() {}

  /** Adds the installed DaemonSet's edits, and those that the options ask for, to a manifest. */
  static Edited addTo(JsonObject manifest, Optional<JsonObject> installed, InstallOptions options) {
    JsonObject daemonSet = manifest.deepCopy();
    JsonObject spec = podSpec(daemonSet);
    List<String> kept = new ArrayList<>();
    if (installed.isPresent()) {
      JsonObject live = podSpec(installed.get());
      // Without a last applied manifest, every difference from the new one counts as an edit.
      JsonObject applied = podSpec(InstallRecord.manifest(installed.get()).orElse(manifest));
      for (String field : KEPT_FIELDS) {
        if (keep(field, applied, live, spec)) {
          kept.add(field);
        }
      }
      kept.addAll(keepResources(applied, live, spec));
    }
    if (options.pullSecret != null) {
      append(spec, "imagePullSecrets", Json.object(Json.field("name", options.pullSecret)));
    }
    for (String key : options.taints) {
      append(
          spec,
          "tolerations",
          Json.object(Json.field("key", key), Json.field("operator", "Exists")));
    }
    return new Edited(daemonSet, kept);
  }

  /** Returns FRR's manifest for the nodes and with the pull secrets that the speakers have. */
  static JsonObject besideSpeakers(JsonObject manifest, JsonObject speakers) {
    JsonObject daemonSet = manifest.deepCopy();
    JsonObject spec = podSpec(daemonSet);
    JsonObject speaker = podSpec(speakers);
    for (String field : List.of("tolerations", "nodeSelector", "imagePullSecrets")) {
      copy(field, speaker, spec);
    }
    copy("nodeAffinity", Json.child(speaker, "affinity"), Json.child(spec, "affinity"));
    return daemonSet;
  }

  /** Adds the edited resources of the containers of {@code installed} to FRR's manifest. */
  static Edited withResources(JsonObject manifest, JsonObject installed) {
    JsonObject daemonSet = manifest.deepCopy();
    JsonObject applied = podSpec(InstallRecord.manifest(installed).orElse(manifest));
    List<String> kept = keepResources(applied, podSpec(installed), podSpec(daemonSet));
    return new Edited(daemonSet, kept);
  }

  private static List<String> keepResources(JsonObject applied, JsonObject live, JsonObject spec) {
    List<String> kept = new ArrayList<>();
    for (JsonObject container : Json.objects(spec, "containers")) {
      String name = Json.text(container, "name");
      JsonObject running = container(live, name);
      if (!running.isEmpty() && keep("resources", container(applied, name), running, container)) {
        kept.add("resources for " + name);
      }
    }
    return kept;
  }

  /** Returns the paths of the edits of {@code live} that applying {@code manifest} overwrites. */
  static List<String> overwritten(JsonObject manifest, JsonObject live) {
    Map<String, String> applied = FieldValues.of(InstallRecord.manifest(live).orElse(manifest));
    Map<String, String> wanted = FieldValues.of(manifest);
    Map<String, String> present = FieldValues.of(live);
    return Stream.concat(applied.keySet().stream(), wanted.keySet().stream())
        .distinct()
        .filter(path -> !Objects.equals(present.get(path), applied.get(path)))
        .filter(path -> !Objects.equals(present.get(path), wanted.get(path)))
        // Edited tolerations are always kept. A difference comes from --tolerate, which only adds
        // one.
        .filter(path -> !path.startsWith("spec.template.spec.tolerations"))
        .filter(path -> !(isFalse(present.get(path)) && isFalse(wanted.get(path))))
        .sorted()
        .toList();
  }

  private static boolean isFalse(@Nullable String value) {
    return value != null && FeatureVariables.FALSE.contains(value);
  }

  /**
   * Copies a field from {@code live} to {@code target} if it is edited, and returns whether it is.
   */
  private static boolean keep(
      String field, JsonObject applied, JsonObject live, JsonObject target) {
    if (values(applied, field).equals(values(live, field))) {
      return false;
    }
    copy(field, live, target);
    return true;
  }

  private static void copy(String field, JsonObject source, JsonObject target) {
    target.remove(field);
    if (Json.has(source, field)) {
      target.add(field, source.get(field).deepCopy());
    }
  }

  private static Map<String, String> values(JsonObject object, String field) {
    JsonObject part = new JsonObject();
    part.add(field, object.get(field));
    return FieldValues.of(part);
  }

  private static void append(JsonObject spec, String list, JsonObject item) {
    JsonArray items = spec.has(list) ? spec.getAsJsonArray(list) : new JsonArray();
    if (!items.contains(item)) {
      items.add(item);
    }
    spec.add(list, items);
  }

  private static JsonObject container(JsonObject spec, String name) {
    return Json.objects(spec, "containers").stream()
        .filter(container -> Json.text(container, "name").equals(name))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  private static JsonObject podSpec(JsonObject daemonSet) {
    return Json.child(daemonSet, "spec", "template", "spec");
  }
}
