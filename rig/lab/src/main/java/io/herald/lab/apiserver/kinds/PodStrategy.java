package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The strategy for Pods. This server evaluates no policies, so the strategy checks status writes
 * against what Herald's ValidatingAdmissionPolicy allows: {@code Ready} changes from True to False
 * with Herald's reason, or back, and nothing else changes. The server does not identify clients, so
 * the check applies to all clients and all nodes.
 */
final class PodStrategy implements Strategy {
  private static final String REASON = "HeraldNodeIsSilent";
  private static final String DENIED =
      "ValidatingAdmissionPolicy 'herald-dead-endpoints' with binding 'herald-dead-endpoints' denied request: ";
  private static final List<String> BY_THE_SERVER =
      List.of("managedFields", "resourceVersion", "generation");

  @Override
  public void complete(ObjectNode pod, @Nullable ObjectNode old) {
    Json.orElse(Json.child(pod, "status"), "phase", "Pending");
  }

  @Override
  public String refuseStatus(ObjectNode pod, ObjectNode old) {
    boolean withdrawn = is(old, "Ready", "True") && isMarked(pod);
    boolean restored =
        isMarked(old) && is(pod, "Ready", "True") && is(pod, "ContainersReady", "True");
    if (!withdrawn && !restored) {
      return DENIED + "a speaker may only declare a pod not ready, and take that back";
    }
    return rest(pod).equals(rest(old))
        ? ""
        : DENIED + "a speaker changes nothing but the condition Ready";
  }

  private static boolean isMarked(ObjectNode pod) {
    return is(pod, "Ready", "False") && Json.text(condition(pod, "Ready"), "reason").equals(REASON);
  }

  private static boolean is(ObjectNode pod, String type, String status) {
    return Json.text(condition(pod, type), "status").equals(status);
  }

  private static JsonNode condition(ObjectNode pod, String type) {
    for (var condition : Json.at(pod, "status", "conditions")) {
      if (Json.text(condition, "type").equals(type)) {
        return condition;
      }
    }
    return Json.object();
  }

  /**
   * Returns the parts that must not change: metadata, other conditions, and the rest of the status.
   */
  private static List<JsonNode> rest(ObjectNode pod) {
    var rest = new ArrayList<JsonNode>();
    rest.add(pod.path("metadata").<ObjectNode>deepCopy().without(BY_THE_SERVER));
    rest.add(pod.path("status").<ObjectNode>deepCopy().without("conditions"));
    for (var condition : Json.at(pod, "status", "conditions")) {
      if (!Json.text(condition, "type").equals("Ready")) {
        rest.add(condition);
      }
    }
    return rest;
  }
}
