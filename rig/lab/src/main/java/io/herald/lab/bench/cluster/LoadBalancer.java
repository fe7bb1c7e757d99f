package io.herald.lab.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The load balancer under test: a DaemonSet of speakers, and the other workloads in its namespace.
 */
final class LoadBalancer {
  private static final Duration ROLLOUT = Duration.ofMinutes(15);

  private final ClusterApi api;
  private final String namespace;
  private final String speakers;

  private LoadBalancer(ClusterApi api, String namespace, String speakers) {
    this.api = api;
    this.namespace = namespace;
    this.speakers = speakers;
  }

  /**
   * Finds the load balancer.
   *
   * @param given its DaemonSet as {@code NAMESPACE/NAME}; null for the only one whose name ends in
   *     "speaker", as Herald's and MetalLB's do
   * @throws LabException if there is none, or more than one
   */
  static LoadBalancer find(ClusterApi api, @Nullable String given) {
    var all =
        api.list("/apis/apps/v1/daemonsets").stream().map(LoadBalancer::fullName).sorted().toList();
    var meant =
        given != null
            ? all.stream().filter(given::equals).toList()
            : all.stream().filter(name -> name.endsWith("speaker")).toList();
    if (meant.size() != 1) {
      throw new LabException(
          "--speakers: say which DaemonSet is the load balancer's, as NAMESPACE/NAME; the cluster has "
              + (all.isEmpty() ? "none" : String.join(", ", all)));
    }
    var parts = meant.get(0).split("/", 2);
    return new LoadBalancer(api, parts[0], parts[1]);
  }

  private static String fullName(JsonNode object) {
    return Json.text(object, "metadata", "namespace") + "/" + Json.text(object, "metadata", "name");
  }

  private String path() {
    return "/apis/apps/v1/namespaces/" + namespace + "/daemonsets/" + speakers;
  }

  /** The speakers' images, which identify what was measured. */
  String images() {
    var containers = Json.at(daemonSet(), "spec", "template", "spec", "containers");
    return containers.findValuesAsText("image").stream()
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private ObjectNode daemonSet() {
    return api.get(path())
        .orElseThrow(
            () -> new LabException("DaemonSet " + namespace + "/" + speakers + " is gone"));
  }

  /**
   * Restarts the speakers as {@code kubectl rollout restart} does, and waits until all are ready.
   */
  void restart() {
    var patch = Json.object();
    Json.child(patch, "spec", "template", "metadata", "annotations")
        .put("kubectl.kubernetes.io/restartedAt", Instant.now().toString());
    api.patch(path(), patch);
    awaitReady();
  }

  /** Waits until every speaker is up to date and ready. */
  void awaitReady() {
    Lab.poll(
        "all speakers of " + namespace + "/" + speakers,
        ROLLOUT,
        () -> Optional.of(daemonSet()).filter(LoadBalancer::isRolledOut));
  }

  private static boolean isRolledOut(JsonNode daemonSet) {
    var status = daemonSet.path("status");
    int wanted = status.path("desiredNumberScheduled").asInt();
    return status.path("observedGeneration").asLong()
            >= Json.at(daemonSet, "metadata", "generation").asLong()
        && wanted > 0
        && status.path("updatedNumberScheduled").asInt() == wanted
        && status.path("numberAvailable").asInt() == wanted;
  }

  /** The resource usage of the load balancer's pods so far, as reported by the kubelets. */
  List<PodUsage> usage() {
    return api.list("/api/v1/nodes").stream()
        .map(node -> "/api/v1/nodes/" + Json.text(node, "metadata", "name"))
        .flatMap(
            node -> PodUsage.of(api.text(node + "/proxy/metrics/resource"), namespace).stream())
        .toList();
  }

  /** Whether a pod is a speaker; the others are controllers. */
  boolean isSpeaker(PodUsage pod) {
    return pod.name().startsWith(speakers + "-");
  }
}
