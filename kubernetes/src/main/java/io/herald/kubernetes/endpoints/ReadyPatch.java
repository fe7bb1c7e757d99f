package io.herald.kubernetes.endpoints;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the patches that set a pod's Ready condition, which is the only change to a pod that
 * Herald's admission policy allows.
 */
final class ReadyPatch {

  /**
   * The {@code reason} of a Ready condition that Herald has set to False. The admission policy uses
   * this value to recognize Herald's own writes.
   */
  static final String REASON = "HeraldNodeIsSilent";

  private ReadyPatch() {}

  /**
   * Returns the patch that marks a pod as not ready. It includes the pod's UID so that it cannot
   * affect a new pod with the same name, such as a StatefulSet creates.
   */
  static JsonObject withdraw(String uid, Instant now) {
    JsonObject patch = ready("False", now, REASON, "no speaker hears the node");
    patch.add("metadata", object(field("uid", uid)));
    return patch;
  }

  static JsonObject revertMarks(Instant now) {
    return ready("True", now, null, null);
  }

  /**
   * Returns a patch that Herald's admission policy must reject, because it adds an annotation.
   * Sending it as a dry run shows whether the policy is in force.
   */
  static JsonObject forbidden() {
    JsonObject annotations = object(field("herald.io/is-the-policy-in-force", "no"));
    return object(field("metadata", object(field("annotations", annotations))));
  }

  /**
   * Returns a patch that sets a pod's Ready condition. It includes the transition time, because the
   * API server would otherwise keep the old one, and autoscalers would assume that the pod was
   * never ready.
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
