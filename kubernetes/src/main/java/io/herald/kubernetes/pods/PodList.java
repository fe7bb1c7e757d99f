package io.herald.kubernetes.pods;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The speakers' pods at one moment, and what they show about a rolling update. */
public record PodList(List<Pod> pods) {
  public static final PodList EMPTY = new PodList(List.of());

  public PodList {
    pods = List.copyOf(pods);
  }

  /**
   * One speaker's pod.
   *
   * @param address the pod's IP address; empty until it has one
   * @param revision the hash of the pod template from which the DaemonSet created the pod
   * @param pending whether a container has never started, for example for lack of its image
   * @param restarts how often the pod's containers have restarted
   * @param memoryLimit the speaker's memory limit as Kubernetes writes it, such as {@code 256Mi},
   *     or empty if it has none
   */
  public record Pod(
      String name,
      String node,
      String address,
      String revision,
      Instant created,
      boolean pending,
      boolean ready,
      boolean terminating,
      long restarts,
      String memoryLimit) {

    public static Pod of(JsonObject pod) {
      JsonObject metadata = Json.child(pod, "metadata");
      JsonObject spec = Json.child(pod, "spec");
      JsonObject status = Json.child(pod, "status");
      String created = Json.text(metadata, "creationTimestamp");
      return new Pod(
          Json.text(metadata, "name"),
          Json.text(spec, "nodeName"),
          Json.text(status, "podIP"),
          Json.text(metadata, "labels", "controller-revision-hash"),
          created.isEmpty() ? Instant.EPOCH : Instant.parse(created),
          Json.text(status, "phase").equals("Pending"),
          Json.objects(status, "conditions").stream()
              .filter(condition -> Json.text(condition, "type").equals("Ready"))
              .anyMatch(condition -> Json.text(condition, "status").equals("True")),
          SpeakerPods.isTerminating(pod),
          Json.objects(status, "containerStatuses").stream()
              .mapToLong(container -> Json.number(container, "restartCount"))
              .sum(),
          Json.objects(spec, "containers").stream()
              .filter(container -> Json.text(container, "name").equals("speaker"))
              .map(container -> Json.child(container, "resources", "limits"))
              .map(limits -> Json.text(limits, "memory"))
              .findFirst()
              .orElse(""));
    }
  }

  /**
   * Returns the sorted IP addresses of all pods that have one. A pod that is being deleted is
   * included while its speaker still responds, because it may be the last speaker that has the plan
   * and the cluster's shared key.
   *
   * @param answers tests whether a speaker responds at the address of a pod that is being deleted
   */
  public List<String> addresses(Predicate<String> answers) {
    Set<String> addresses = new TreeSet<>();
    Set<String> deleted = new TreeSet<>();
    for (Pod pod : pods) {
      if (!pod.address().isEmpty()) {
        (pod.terminating() ? deleted : addresses).add(pod.address());
      }
    }
    deleted.removeAll(addresses);
    deleted.removeIf(answers.negate());
    addresses.addAll(deleted);
    return List.copyOf(addresses);
  }

  /**
   * Returns the pods as the speaker on {@code node} sees them, or empty if it has no pod. Pods that
   * are being deleted do not count, because delaying an update can no longer preserve them.
   */
  public Optional<PodUpdate> update(String node) {
    return staying()
        .filter(pod -> pod.node().equals(node))
        .findFirst()
        .map(own -> new PodUpdate(own, staying().filter(pod -> !pod.equals(own)).toList()));
  }

  /**
   * Returns the oldest ready speaker pod. During an unfinished rolling update, this pod still has
   * the template and the settings that worked before, even after several failed updates.
   */
  public Optional<Pod> oldestReady() {
    return staying().filter(Pod::ready).min(Comparator.comparing(Pod::created));
  }

  /** Returns the pods that are neither ready nor being deleted. */
  public List<Pod> unready() {
    return staying().filter(pod -> !pod.ready()).toList();
  }

  /**
   * Returns the pods for which a rolling update waits. They are not ready, were created after the
   * {@link #oldestReady} pod, and have a different revision than that pod.
   */
  public List<Pod> awaited() {
    return oldestReady().stream()
        .flatMap(
            old ->
                unready().stream()
                    .filter(pod -> !pod.revision().equals(old.revision()))
                    .filter(pod -> pod.created().isAfter(old.created())))
        .toList();
  }

  private Stream<Pod> staying() {
    return pods.stream().filter(pod -> !pod.terminating());
  }
}
