package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the chart, a release's manifest and the installer give the same product. */
@OnCluster(installed = false)
class DefaultInstallationsIT extends TrafficFixture {
  private static final List<String> WAYS =
      List.of(
          "kubectl apply -f target/release/herald.yaml",
          "bin/install --image herald:0.9.0",
          "helm install herald target/release/herald-0.9.0.tgz -n herald-system --take-ownership");

  private final Path folder;

  DefaultInstallationsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    this.folder = folder;
  }

  @Test
  void everyWay_storesTheSameObjects_andKeepsConnectionsInASilenceAndADrain() {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    var clone = Terminal.inCopy(cluster, folder.resolve("clone")).withHelm().onClient();
    clone.succeed("bin/release 0.9.0 --built --to target/release");
    var installations = new ArrayList<Map<String, JsonNode>>();
    try {
      for (var way : WAYS) {
        herald.clean();
        herald.uninstall();
        herald.kubectl("delete --ignore-not-found -k manifests/base/keep-pools");
        clone.succeed(way);
        installations.add(storedObjects());
        assertConnectionsSurvive(way.substring(0, way.indexOf(' ')));
      }
    } finally {
      clone.run("helm uninstall herald -n herald-system --cascade foreground --wait");
    }

    assertThat(installations.get(0)).containsKey("DaemonSet/speaker");
    assertThat(installations.get(1)).isEqualTo(installations.get(0));
    assertThat(installations.get(2)).isEqualTo(installations.get(0));
  }

  private void assertConnectionsSurvive(String way) {
    serve();
    workload.awaitRings();
    removeUdpPorts();
    assertSurvive(way + ": the announcing node is silent for 1.5 s", () -> silence(a, 1500));
    assertSurvive(
        way + ": the announcing node is drained",
        () -> {
          herald.kubectl(
              "drain %s --ignore-daemonsets --skip-wait-for-delete-timeout=1 --pod-selector=app=server"
                  .formatted(a));
          TestCluster.poll(
              "the addresses to leave " + a,
              () -> Optional.of(announcers()).filter(nodes -> !nodes.contains(a)));
        });
    herald.kubectl("uncordon " + a);
  }

  /** Returns Herald's objects by kind and name, without what only records their origin. */
  private Map<String, JsonNode> storedObjects() {
    var text =
        herald.kubectl(
            "-n herald-system get -l app.kubernetes.io/name=herald -o json daemonsets,serviceaccounts,"
                + "roles,rolebindings,clusterroles,clusterrolebindings,validatingadmissionpolicies,"
                + "validatingadmissionpolicybindings");
    var objects = new TreeMap<String, JsonNode>();
    // The chart and the installer know the speakers' namespace, and name it in the policy.
    for (var item : Json.read(text.replace(":herald-system:speaker", ":speaker")).path("items")) {
      var object = (ObjectNode) item;
      var name = Json.text(object, "kind") + "/" + Json.text(object, "metadata", "name");
      object.remove(List.of("metadata", "status"));
      if (name.equals("DaemonSet/speaker")) {
        // The chart annotates the pods only with prometheus.scrapeAnnotations, as MetalLB's does.
        Json.child(object, "spec", "template", "metadata").remove("annotations");
      }
      objects.put(name, object);
    }
    return objects;
  }
}
