package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far a DaemonSet has rolled out its template. It does no I/O.
 *
 * @param pods its pods, of any revision
 */
record RolloutState(JsonObject daemonSet, List<JsonObject> pods) {

  /** A container of a new pod that Kubernetes restarts again and again. */
  record Crash(String pod, String node, String container, String reason, long exitCode) {}

  boolean isComplete() {
    return status("observedGeneration") >= Json.number(daemonSet, "metadata", "generation")
        && status("updatedNumberScheduled") >= desired()
        && status("numberAvailable") >= desired();
  }

  long desired() {
    return status("desiredNumberScheduled");
  }

  /** Returns whether a node has no pod, or the DaemonSet controller has not seen the template. */
  boolean lacksPods() {
    return status("currentNumberScheduled") < desired()
        || status("observedGeneration") < Json.number(daemonSet, "metadata", "generation");
  }

  String progress(Workload workload) {
    return "%d of %d %ss up to date, %d ready"
        .formatted(
            status("updatedNumberScheduled"), desired(), workload.pod, status("numberReady"));
  }

  boolean lacksImage() {
    return newPods()
        .flatMap(RolloutState::containers)
        .anyMatch(container -> waitingReason(container).contains("Image"));
  }

  Optional<Crash> crash() {
    return newPods()
        .flatMap(
            pod ->
                containers(pod)
                    .filter(container -> waitingReason(container).equals("CrashLoopBackOff"))
                    .map(
                        container ->
                            new Crash(
                                Json.text(pod, "metadata", "name"),
                                Json.text(pod, "spec", "nodeName"),
                                Json.text(container, "name"),
                                Json.text(container, "lastState", "terminated", "reason"),
                                Json.number(container, "lastState", "terminated", "exitCode"))))
        .findFirst();
  }

  /** Returns the nodes whose pod has the current template and is not ready. */
  Set<String> startingNodes() {
    return newPods()
        .map(SpeakerPod::of)
        .filter(pod -> !pod.ready())
        .map(SpeakerPod::node)
        .collect(Collectors.toSet());
  }

  /** Returns the pods of the current template. Faults of other pods may be what it repairs. */
  private Stream<JsonObject> newPods() {
    String generation =
        Json.text(daemonSet, "metadata", "annotations", "deprecated.daemonset.template.generation");
    return pods.stream()
        .filter(pod -> !Json.has(pod, "metadata", "deletionTimestamp"))
        .filter(
            pod ->
                Json.text(pod, "metadata", "labels", "pod-template-generation").equals(generation));
  }

  private static Stream<JsonObject> containers(JsonObject pod) {
    return Stream.of("initContainerStatuses", "containerStatuses")
        .flatMap(field -> Json.objects(pod, "status", field).stream());
  }

  private static String waitingReason(JsonObject container) {
    return Json.text(container, "state", "waiting", "reason");
  }

  private long status(String field) {
    return Json.number(daemonSet, "status", field);
  }
}
