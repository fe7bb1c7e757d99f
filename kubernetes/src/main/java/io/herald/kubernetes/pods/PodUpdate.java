package io.herald.kubernetes.pods;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * The state of a speaker's pod during a rolling update of the DaemonSet, that is, while other
 * speakers run from a different pod template.
 *
 * @param restarts how often the pod's containers have restarted
 * @param memoryLimit the speaker's memory limit as Kubernetes writes it, such as {@code 256Mi}, or
 *     empty if it has none
 */
public record PodUpdate(long restarts, String memoryLimit) {

  /**
   * Returns the state of the speaker pod on {@code node} if a rolling update is in progress, that
   * is, if another of the {@code pods} has a different revision. Otherwise returns empty.
   */
  static Optional<PodUpdate> of(String node, List<JsonObject> pods) {
    return pods.stream()
        .filter(pod -> Json.text(Json.child(pod, "spec"), "nodeName").equals(node))
        .findFirst()
        .filter(own -> pods.stream().anyMatch(pod -> !revision(pod).equals(revision(own))))
        .map(own -> new PodUpdate(countRestarts(own), readMemoryLimit(own)));
  }

  private static String revision(JsonObject pod) {
    return Json.text(Json.child(Json.child(pod, "metadata"), "labels"), "controller-revision-hash");
  }

  private static long countRestarts(JsonObject pod) {
    return Json.objects(Json.child(pod, "status"), "containerStatuses").stream()
        .mapToLong(status -> Json.number(status, "restartCount"))
        .sum();
  }

  private static String readMemoryLimit(JsonObject pod) {
    return Json.objects(Json.child(pod, "spec"), "containers").stream()
        .filter(container -> Json.text(container, "name").equals("speaker"))
        .map(container -> Json.child(Json.child(container, "resources"), "limits"))
        .map(limits -> Json.text(limits, "memory"))
        .findFirst()
        .orElse("");
  }
}
