package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the permission to mark pods through Helm's life cycle, on an API server without nodes. It
 * begins with the chart of 0.7.0, whose hooks create the permission.
 */
@NeedsRoot
class ChartLifecycleIT {
  private static final String WITH_HOOKS = "f542476f";

  @TempDir Path folder;
  private RealCluster cluster;
  private Kubectl helm;

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void permission_survivesUpgradesAndRollbacks_andNeverLacksItsPolicy(int major) {
    Prerequisites.require(
        Programs.installed().isPresent(), "run rig/real-cluster/programs/install first");
    var earlier = earlierChart();
    var chart =
        Chart.script("chart", "--to", folder.resolve("new").toString())
            .orThrow("bin/chart")
            .strip();
    try (var started = RealCluster.start(ClusterOptions.withoutNodes(""))) {
      cluster = started;
      helm = helm(major);

      assertGrantedBy("install herald " + earlier + " --create-namespace", "herald-dead-endpoints");
      assertGrantedBy("upgrade herald " + chart, "herald-mark-pods");
      assertGrantedBy("rollback herald 1", "herald-dead-endpoints");
      assertGrantedBy("rollback herald 2", "herald-mark-pods");
      assertGrantedBy("upgrade herald " + chart + " --set withdrawDeadEndpoints=false");

      // The speakers' DaemonSet exists, so the policy must be created before the permission.
      kubectl("delete -k " + Checkout.file("manifests/dead-endpoints/policy"));
      assertGrantedBy("upgrade herald " + chart + " --reset-values", "herald-mark-pods");
      assertThat(version("validatingadmissionpolicybinding/herald-dead-endpoints"))
          .isLessThan(version("clusterrolebinding/herald-mark-pods"));
      assertGrantedBy("upgrade herald " + chart, "herald-mark-pods");

      assertGrantedBy("uninstall herald");
      assertThat(
              kubectl("get validatingadmissionpolicies,validatingadmissionpolicybindings -o name")
                  .lines())
          .hasSize(2);
    }
  }

  private String earlierChart() {
    var script = "git -C \"$1\" archive $3 | tar -x -C \"$2\" && \"$2/bin/chart\"";
    return Chart.run(
            "sh", "-c", script, "sh", Checkout.file(".").toString(), folder.toString(), WITH_HOOKS)
        .orThrow("the chart of " + WITH_HOOKS)
        .strip();
  }

  private Kubectl helm(int major) {
    var kubeconfig = cluster.controlPlane().kubeconfig();
    if (major == 3) {
      Prerequisites.require(Chart.helm(kubeconfig).isPresent(), Chart.MISSING);
      return Chart.helm(kubeconfig).orElseThrow();
    }
    Prerequisites.require(
        Chart.run("sh", "-c", "command -v micromamba").succeeded(), "install micromamba first");
    // Helm 4 is installed together with the programs of another Kubernetes.
    return new Kubectl(
        Programs.folder(OlderKubernetesIT.LEAST).resolve("helm").toString(), kubeconfig);
  }

  /** Runs Helm, and checks that exactly these roles and their bindings grant the permission. */
  private void assertGrantedBy(String command, String... roles) {
    helm.run("", (command + " -n lb").split(" ", -1)).orThrow("helm " + command);
    for (var kind : List.of("clusterroles", "clusterrolebindings")) {
      assertThat(
              kubectl("get " + kind + " -o name").lines().map(name -> name.replaceAll(".*/", "")))
          .as("the %s after helm %s", kind, command)
          .filteredOn(name -> name.matches("herald-(dead-endpoints|mark-pods)"))
          .containsExactly(roles);
    }
    var question =
        "auth can-i patch pods --subresource=status --as system:serviceaccount:lb:speaker";
    await().until(() -> cluster.kubectl(question.split(" ", -1)).succeeded() == (roles.length > 0));
  }

  private long version(String object) {
    return Long.parseLong(
        kubectl("get " + object + " -o jsonpath={.metadata.resourceVersion}").strip());
  }

  private String kubectl(String command) {
    return cluster.kubectl(command.split(" ", -1)).orThrow("kubectl " + command);
  }
}
