package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.cluster.RevokedPermissions.Speaker;
import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.fault.Rig;
import io.herald.lab.fault.RigObserver;
import io.herald.lab.invariants.AddressOwners;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.invariants.Invariants;
import io.herald.lab.invariants.LoggedErrors;
import io.herald.lab.invariants.OneAnswerer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports the violations of the {@link Invariants} in a real cluster. */
public final class ClusterObserver implements RigObserver {
  private static final Selection SERVICES =
      Selection.of(
          "metadata name", "metadata namespace", "metadata annotations", "status loadBalancer");
  private static final Selection PODS =
      Selection.of(
          "metadata name",
          "metadata namespace",
          "metadata creationTimestamp",
          "metadata deletionTimestamp",
          "metadata labels",
          "spec nodeName",
          "spec serviceAccountName",
          "status containerStatuses");
  private static final Selection PERMISSIONS =
      Selection.of("metadata name", "metadata namespace", "roleRef", "subjects", "rules");
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
  private static final Map<String, String> PERMISSION_PATHS =
      Map.of(
          "Role", RBAC + "roles",
          "RoleBinding", RBAC + "rolebindings",
          "ClusterRole", RBAC + "clusterroles",
          "ClusterRoleBinding", RBAC + "clusterrolebindings",
          "ServiceAccount", "/api/v1/serviceaccounts");

  private final Set<String> endedContainers = new HashSet<>();
  private final Map<String, Speaker> speakers = new ConcurrentHashMap<>();
  private final RevokedPermissions revoked = new RevokedPermissions();
  private final LoggedErrors errors = new LoggedErrors();

  @Override
  public Optional<AutoCloseable> observe(Rig rig) {
    if (!(rig instanceof RealCluster cluster) || rig.nodes().isEmpty()) {
      return Optional.empty();
    }
    var opened = new Opened();
    var api = opened.add(ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig())));
    var owners = new AddressOwners();
    opened.add(api.watch("/api/v1/services", SERVICES, owners::beginList, owners::onChange));
    opened.add(api.watch("/api/v1/pods", PODS, (type, pod) -> onPod(cluster, pod)));
    PERMISSION_PATHS.forEach(
        (kind, path) ->
            opened.add(
                api.watch(
                    path,
                    PERMISSIONS,
                    (type, object) -> revoked.onChange(kind, type, object, Instant.now()))));
    opened.add(
        Invariants.inspectRegularly(
            () ->
                cluster
                    .nodes()
                    .forEach(
                        node ->
                            readLogs(node.name(), cluster.machine(node).disk().resolve("log")))));
    opened.add(OneAnswerer.watch(cluster.lan(), cluster.answerers(), owners));
    return Optional.of(opened);
  }

  private void onPod(RealCluster cluster, ObjectNode pod) {
    if (!Json.text(pod, "metadata", "labels", "app.kubernetes.io/name").equals("herald")) {
      return;
    }
    speakers.put(
        Json.text(pod, "metadata", "name"),
        new Speaker(
            Json.text(pod, "metadata", "namespace")
                + ":"
                + Json.text(pod, "spec", "serviceAccountName"),
            Instant.parse(Json.text(pod, "metadata", "creationTimestamp"))));
    var node = Json.text(pod, "spec", "nodeName");
    boolean terminating = pod.path("metadata").has("deletionTimestamp");
    for (JsonNode container : pod.at("/status/containerStatuses")) {
      for (JsonNode end : container.findValues("terminated")) {
        if (container.path("name").asText().equals("speaker")
            && !SpeakerExits.isAskedFor(end, terminating, killedOn(cluster, node))
            && endedContainers.add(end.path("containerID").asText())) {
          Invariants.report("the speaker on %s %s: %s".formatted(node, ExpectedFaults.EXIT, end));
        }
      }
    }
  }

  private static Set<String> killedOn(RealCluster cluster, String name) {
    return cluster.nodes().stream()
        .filter(node -> node.name().equals(name))
        .map(node -> cluster.machine(node).killedContainers())
        .findFirst()
        .orElse(Set.of());
  }

  private void readLogs(String node, Path folder) {
    try (var logs = Files.newDirectoryStream(folder, "speaker-*.log")) {
      logs.forEach(log -> errors.read(node, log, line -> isExcused(log, line)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * A log is named after its pod and restart count, and containerd begins each line with the time.
   */
  private boolean isExcused(Path log, String line) {
    var speaker = speakers.get(log.getFileName().toString().replaceFirst("-\\d+\\.log$", ""));
    try {
      var logged = OffsetDateTime.parse(line.split(" ", 2)[0]).toInstant();
      return speaker != null && revoked.explains(speaker, logged, line);
    } catch (DateTimeParseException e) {
      // The log was replaced, so this is only a part of a line.
      return false;
    }
  }
}
