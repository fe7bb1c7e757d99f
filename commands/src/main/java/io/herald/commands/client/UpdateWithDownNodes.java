package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A rolling update of a DaemonSet while nodes are down. Kubernetes counts the pods of those nodes
 * as unavailable, so it replaces no working speaker. This record decides which pod can be deleted
 * to continue the update. It does no I/O.
 *
 * @param pods its pods, of any revision
 * @param down the nodes that are not ready
 * @param revisions the DaemonSet's ControllerRevisions, or none if the user may not list them
 */
public record UpdateWithDownNodes(
    JsonObject daemonSet, List<JsonObject> pods, Set<String> down, List<JsonObject> revisions) {

  private static final String HASH = "controller-revision-hash";

  /** Returns the nodes that are down and have a speaker's pod. */
  public List<String> absentNodes() {
    return pods.stream()
        .filter(this::isAbsent)
        .map(UpdateWithDownNodes::nodeOf)
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns whether a node is down, and all others have a ready speaker of the current template.
   */
  public boolean isCompleteOnRunningNodes() {
    return !absentNodes().isEmpty() && isSettled() && outdated().isEmpty();
  }

  /** Returns the running nodes' pods that have the current template. */
  public List<JsonObject> updated() {
    return running().filter(this::isCurrent).toList();
  }

  /**
   * Returns the running nodes' pods that have another template. The oldest comes last, because a
   * rollback returns to its template and its settings.
   */
  public List<PodList.Pod> outdated() {
    return running()
        .filter(pod -> !isCurrent(pod))
        .map(UpdateWithDownNodes::parse)
        .sorted(Comparator.comparing(PodList.Pod::created).reversed())
        .toList();
  }

  /**
   * Returns the pod to delete now. There is none while any running node lacks a ready speaker, or
   * while Kubernetes could delete a pod itself, so two speakers are never stopped at once.
   */
  public Optional<PodList.Pod> next() {
    // Kubernetes deletes an outdated pod that is not ready at once. Older versions also delete a
    // working pod in that step, so such a pod counts only afterwards.
    long blocking =
        pods.stream()
            .filter(this::isAbsent)
            .filter(pod -> parse(pod).terminating() || (isCurrent(pod) && !parse(pod).ready()))
            .count();
    return blocking >= maxUnavailable() && isSettled()
        ? outdated().stream().findFirst()
        : Optional.empty();
  }

  /**
   * Returns whether every running node that needs a speaker has a ready one. A status that counts
   * more ready pods than exist is stale, and may hide a pod that has not been replaced.
   */
  private boolean isSettled() {
    return status("observedGeneration") >= Json.number(daemonSet, "metadata", "generation")
        && status("currentNumberScheduled") >= status("desiredNumberScheduled")
        && status("numberReady") <= pods.stream().filter(pod -> parse(pod).ready()).count()
        && running().findAny().isPresent()
        && running()
            .map(UpdateWithDownNodes::parse)
            .allMatch(pod -> pod.ready() && !pod.terminating());
  }

  /**
   * Returns whether a pod has the current template. After a rollback, a pod of an earlier
   * generation can have it too.
   */
  private boolean isCurrent(JsonObject pod) {
    if (revisions.isEmpty()
        && status("updatedNumberScheduled") >= status("desiredNumberScheduled")) {
      return true;
    }
    String generation =
        Json.text(daemonSet, "metadata", "annotations", "deprecated.daemonset.template.generation");
    Stream<JsonObject> current =
        Stream.concat(
            revisions.stream()
                .max(Comparator.comparing(each -> Json.number(each, "revision")))
                .stream(),
            pods.stream()
                .filter(each -> label(each, "pod-template-generation").equals(generation)));
    return current.anyMatch(each -> label(each, HASH).equals(label(pod, HASH)));
  }

  private long maxUnavailable() {
    String limit =
        Json.text(daemonSet, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable");
    if (!limit.matches("\\d+%?")) {
      return 1;
    }
    long number = Long.parseLong(limit.replace("%", ""));
    return Math.max(
        1, limit.endsWith("%") ? (number * status("desiredNumberScheduled") + 99) / 100 : number);
  }

  private Stream<JsonObject> running() {
    return pods.stream().filter(pod -> !isAbsent(pod));
  }

  private boolean isAbsent(JsonObject pod) {
    return down.contains(nodeOf(pod));
  }

  private long status(String field) {
    return Json.number(daemonSet, "status", field);
  }

  private static PodList.Pod parse(JsonObject pod) {
    return PodList.Pod.of(pod);
  }

  /** Returns a pod's node. Until the pod is scheduled, only its affinity names that node. */
  public static String nodeOf(JsonObject pod) {
    JsonObject spec = Json.child(pod, "spec");
    if (Json.has(spec, "nodeName")) {
      return Json.text(spec, "nodeName");
    }
    return Json.objects(
            spec,
            "affinity",
            "nodeAffinity",
            "requiredDuringSchedulingIgnoredDuringExecution",
            "nodeSelectorTerms")
        .stream()
        .flatMap(term -> Json.objects(term, "matchFields").stream())
        .flatMap(field -> Json.texts(field, "values").stream())
        .findFirst()
        .orElse("");
  }

  private static String label(JsonObject object, String name) {
    return Json.text(object, "metadata", "labels", name);
  }
}
