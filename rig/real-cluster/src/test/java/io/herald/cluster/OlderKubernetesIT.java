package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Installs the manifests and the chart over MetalLB's leftovers, on an API server of the oldest
 * Kubernetes version that the README names. The cluster has no nodes.
 */
@NeedsRoot
class OlderKubernetesIT {
  static final String LEAST = "1.30.3";
  private static final String LEFT = "rig/lab/src/test/resources/metallb/";
  private static final String WEBHOOK =
      "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration";

  static List<String> versions() {
    return List.of(System.getProperty("herald.kubernetes", LEAST).split(","));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void readme_overMetalLbLeftovers_worksWithKubectlAndHelmAndBack(
      String version, @TempDir Path folder) throws IOException {
    Prerequisites.require(
        Programs.installed().isPresent(), "run rig/real-cluster/programs/install first");
    Prerequisites.require(
        Chart.run("sh", "-c", "command -v micromamba").succeeded(), "needs micromamba");
    Prerequisites.require(Files.exists(Checkout.file(TestCluster.BASE)), "run bin/image first");
    try (var cluster = RealCluster.start(ClusterOptions.withoutNodes(version))) {
      var definitions = Files.readString(Checkout.file(LEFT + "definitions.yaml"));
      // Helm also uses "create". A later "apply" keeps the fields that it did not write.
      cluster
          .kubectlWithInput(definitions.replaceAll("(?m)^ *caBundle:.*\\n", ""), "create", "-f-")
          .orThrow("definitions");
      var program = Files.readString(Checkout.file(LEFT + "program.yaml"));
      cluster
          .kubectlWithInput(program.substring(program.indexOf(WEBHOOK)), "create", "-f-")
          .orThrow("webhook");

      for (var command : new Manual("docs/install.md").kubectl("With kubectl")) {
        if (!command.contains("rollout")) {
          kubectl(cluster, command);
        }
      }

      assertThat(kubectl(cluster, "get crd bgppeers.metallb.io -o jsonpath={.spec.conversion}"))
          .isEqualTo("{\"strategy\":\"None\"}");
      kubectl(
          cluster, "apply --server-side --force-conflicts --dry-run=server -k " + TestCluster.BASE);
      for (var overlay : List.of("bgp", "bgp-frr-on-node")) {
        kubectl(cluster, "apply --dry-run=server -k target/manifests/overlays/" + overlay);
      }
      var pools = "apply -f manifests/samples/article/custom-resources";
      assertThat(cluster.kubectl(pools.split(" ")).output()).contains("failed calling webhook");
      var terminal = Terminal.inCopy(cluster, folder);
      for (var command : new Manual("docs/install.md").commands("MetalLB was removed")) {
        terminal.run(command.text()).orThrow(command.text());
      }
      kubectl(cluster, pools);
      var resources = new CustomResourceTrial(cluster);
      resources.areAccepted();
      resources.areRefused();

      var kubeconfig = cluster.controlPlane().kubeconfig();
      toHelmAndBack(cluster, terminal, Chart.helm(kubeconfig).orElseThrow(), "");
      var helm4 = new Kubectl(Programs.folder(version).resolve("helm").toString(), kubeconfig);
      toHelmAndBack(cluster, terminal, helm4, " --server-side=false");

      new Manual("docs/upgrade.md")
          .kubectl("Remove with kubectl")
          .forEach(line -> kubectl(cluster, line));
      assertThat(kubectl(cluster, "get daemonsets,clusterroles,ipaddresspools -A -o name"))
          .contains("ipaddresspool.metallb.io/default")
          .doesNotContain("speaker", "herald");

      terminal.run("bin/install").orThrow("bin/install");
      assertThat(kubectl(cluster, "get clusterrolebindings -o name"))
          .contains("herald-dead-endpoints");
    }
  }

  private static void toHelmAndBack(
      RealCluster cluster, Terminal terminal, Kubectl helm, String options) {
    var folder = Checkout.file("rig/real-cluster/target").toString();
    var chart = Chart.script("chart", "--built", "--to", folder).orThrow("bin/chart").strip();
    var built = image(cluster);
    helm(helm, "install herald " + chart + " --take-ownership" + options);
    assertThat(image(cluster)).isEqualTo(built);
    helm(
        helm,
        "upgrade herald " + chart + " --reset-then-reuse-values --set speaker.image.tag=later");
    assertThat(image(cluster)).isEqualTo("herald:later");

    terminal.succeed(new Manual("docs/upgrade.md").script("From Helm"));
    assertThat(image(cluster)).isEqualTo(built);
    assertThat(helm(helm, "list --short")).isBlank();
  }

  private static String helm(Kubectl helm, String command) {
    return helm.run("", (command + " -n herald-system").split(" ")).orThrow("helm " + command);
  }

  private static String image(RealCluster cluster) {
    return kubectl(
        cluster,
        "-n herald-system get daemonset speaker"
            + " -o jsonpath={.spec.template.spec.containers[0].image}");
  }

  private static String kubectl(RealCluster cluster, String command) {
    return cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }
}
