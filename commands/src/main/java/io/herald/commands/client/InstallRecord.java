package io.herald.commands.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.model.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The annotations that record how an object was installed. The installer compares an object with
 * its last applied manifest to tell an operator's edits from a version's defaults.
 */
public final class InstallRecord {

  /** The annotation in which {@code kubectl apply} stores the manifest. */
  public static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  /**
   * The annotation with which the installer marks the speakers' DaemonSet. It is part of the
   * manifest, so it disappears when somebody applies other manifests.
   */
  public static final String MARKER = "herald.io/bin-install";

  /** The marker that 0.8.0 has stored in namespaces other than herald-system. It is only read. */
  private static final String RELOCATED_MARKER = MARKER + "-relocated";

  private InstallRecord() {}

  /** Returns whether the installer was the last to apply manifests to this DaemonSet. */
  public static boolean isMarked(JsonObject daemonSet) {
    return Json.has(annotations(daemonSet), MARKER)
        || Json.has(annotations(daemonSet), RELOCATED_MARKER);
  }

  /** Returns the manifest that was last applied, or empty if it is missing or overwritten. */
  public static Optional<JsonObject> manifest(JsonObject object) {
    return parse(object).filter(unused -> !isOverwritten(object));
  }

  /**
   * Returns whether the last applied manifest is a copy of the stored object, with the operator's
   * edits. {@code kubectl replace} writes such a copy.
   */
  public static boolean isOverwritten(JsonObject object) {
    return parse(object).filter(manifest -> Json.has(manifest, "metadata", "uid")).isPresent();
  }

  /**
   * Returns the metadata for a patch that gives another object the same record as {@code object}. A
   * null value removes an annotation. The result is empty if {@code object} has no record.
   */
  public static Map<String, Object> asMetadata(JsonObject object) {
    JsonObject present = annotations(object);
    Map<String, @Nullable Object> annotations = new HashMap<>();
    Stream.of(LAST_APPLIED, MARKER, RELOCATED_MARKER)
        .forEach(name -> annotations.put(name, present.get(name)));
    return Json.has(present, LAST_APPLIED) ? Map.of("annotations", annotations) : Map.of();
  }

  private static Optional<JsonObject> parse(JsonObject object) {
    try {
      return Optional.of(Json.parse(Json.text(annotations(object), LAST_APPLIED)));
    } catch (JsonParseException e) {
      return Optional.empty();
    }
  }

  private static JsonObject annotations(JsonObject object) {
    return Json.child(object, "metadata", "annotations");
  }
}
