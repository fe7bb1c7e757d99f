package io.herald.commands.install;

import io.herald.kubernetes.access.Tree;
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
record RolloutState(Tree daemonSet, List<Tree> pods) {

  /** A container of a new pod that Kubernetes restarts again and again. */
  record Crash(String pod, String node, String container, String reason, long exitCode) {}

  boolean isComplete() {
    return status("observedGeneration") >= daemonSet.at("metadata").number("generation")
        && status("updatedNumberScheduled") >= desired()
        && status("numberAvailable") >= desired();
  }

  long desired() {
    return status("desiredNumberScheduled");
  }

  /** Returns whether a node has no pod, or the DaemonSet controller has not seen the template. */
  boolean lacksPods() {
    return status("currentNumberScheduled") < desired()
        || status("observedGeneration") < daemonSet.at("metadata").number("generation");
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
                                pod.at("metadata").text("name"),
                                pod.at("spec").text("nodeName"),
                                container.text("name"),
                                container.at("lastState", "terminated").text("reason"),
                                container.at("lastState", "terminated").number("exitCode"))))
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
  private Stream<Tree> newPods() {
    String generation =
        daemonSet.at("metadata", "annotations").text("deprecated.daemonset.template.generation");
    return pods.stream()
        .filter(pod -> !pod.at("metadata").has("deletionTimestamp"))
        .filter(
            pod -> pod.at("metadata", "labels").text("pod-template-generation").equals(generation));
  }

  private static Stream<Tree> containers(Tree pod) {
    return Stream.of("initContainerStatuses", "containerStatuses")
        .flatMap(field -> pod.at("status").objects(field).stream());
  }

  private static String waitingReason(Tree container) {
    return container.at("state", "waiting").text("reason");
  }

  private long status(String field) {
    return daemonSet.at("status").number(field);
  }
}
