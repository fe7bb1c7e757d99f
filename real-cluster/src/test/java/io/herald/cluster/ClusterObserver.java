package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import io.herald.lab.network.Daemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Reports the violations of the {@link Invariants} in a real cluster. */
public final class ClusterObserver implements RigObserver {
  private static final Selection SERVICES =
      Selection.of(
          "metadata name", "metadata namespace", "metadata annotations", "status loadBalancer");
  private static final Selection PODS =
      Selection.of(
          "metadata deletionTimestamp",
          "metadata labels",
          "spec nodeName",
          "status containerStatuses");

  /** The exit code that containerd reports if it has lost the real one. Herald never uses it. */
  private static final int STATUS_UNKNOWN = 255;

  private final Set<String> endedContainers = new HashSet<>();
  private final LoggedErrors errors = new LoggedErrors();

  @Override
  public Optional<AutoCloseable> observe(Rig rig) {
    if (!(rig instanceof RealCluster cluster) || rig.nodes().isEmpty()) {
      return Optional.empty();
    }
    var opened = new Opened();
    var api = opened.add(ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig())));
    var owners = new AddressOwners();
    opened.add(api.watch("/api/v1/services", SERVICES, owners::clear, owners::onChange));
    opened.add(api.watch("/api/v1/pods", PODS, (type, pod) -> onPod(pod)));
    // When a test uninstalls Herald, the speakers lose their permissions before they terminate.
    opened.add(
        api.watch(
            "/apis/rbac.authorization.k8s.io/v1/rolebindings",
            Selection.of("metadata name"),
            (type, binding) -> {
              if (type.equals("DELETED")) {
                Invariants.expect(ExpectedFaults.MISSING_PERMISSION);
              }
            }));
    opened.add(
        Invariants.inspectRegularly(
            () ->
                cluster
                    .nodes()
                    .forEach(
                        node ->
                            readLogs(node.name(), cluster.machine(node).disk().resolve("log")))));
    return Optional.of(opened);
  }

  private void onPod(ObjectNode pod) {
    if (pod.path("metadata").has("deletionTimestamp")
        || !Json.text(pod, "metadata", "labels", "app.kubernetes.io/name").equals("herald")) {
      return;
    }
    for (JsonNode container : pod.at("/status/containerStatuses")) {
      for (JsonNode end : container.findValues("terminated")) {
        if (container.path("name").asText().equals("speaker")
            && !isCausedByTheTest(end)
            && endedContainers.add(end.path("containerID").asText())) {
          Invariants.report(
              "the speaker on %s %s: %s"
                  .formatted(Json.text(pod, "spec", "nodeName"), ExpectedFaults.EXIT, end));
        }
      }
    }
  }

  /**
   * Assumes that the test has ended the container if it got SIGKILL without running out of memory,
   * or if Kubernetes does not know the reason, as after a power cut.
   */
  private static boolean isCausedByTheTest(JsonNode end) {
    String reason = end.path("reason").asText();
    return reason.endsWith("Unknown")
        || end.path("exitCode").asInt() == STATUS_UNKNOWN
        || (end.path("exitCode").asInt() == Daemon.KILLED && !reason.equals("OOMKilled"));
  }

  private void readLogs(String node, Path folder) {
    try (var logs = Files.newDirectoryStream(folder, "speaker-*.log")) {
      logs.forEach(log -> errors.read(node, log));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
