package io.herald.kubernetes.endpoints;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the only patches of a pod's status that the admission policy allows. */
final class ReadyPatch {

  /** Identifies Herald's own writes. The admission policy checks for this value. */
  static final String REASON = "HeraldNodeIsSilent";

  private ReadyPatch() {}

  /** Marks a pod as not ready. The UID is needed because a StatefulSet reuses names. */
  static JsonObject withdraw(String uid, Instant now) {
    JsonObject patch = ready("False", now, REASON, "no speaker hears the node");
    patch.add("metadata", object(field("uid", uid)));
    return patch;
  }

  static JsonObject revertMarks(Instant now) {
    return ready("True", now, null, null);
  }

  /** Returns a patch that the policy must reject. */
  static JsonObject forbidden() {
    JsonObject annotations = object(field("herald.io/is-the-policy-in-force", "no"));
    return object(field("metadata", object(field("annotations", annotations))));
  }

  /**
   * Includes the transition time. Otherwise the API server keeps the old one, and autoscalers
   * assume that the pod was never ready.
   */
  private static JsonObject ready(
      String status, Instant now, @Nullable String reason, @Nullable String message) {
    JsonObject condition =
        object(
            field("type", "Ready"),
            field("status", status),
            field("lastTransitionTime", now.truncatedTo(ChronoUnit.SECONDS)),
            field("reason", reason),
            field("message", message));
    return object(field("status", object(field("conditions", List.of(condition)))));
  }
}
