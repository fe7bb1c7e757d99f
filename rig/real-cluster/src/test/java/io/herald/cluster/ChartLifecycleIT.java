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
 * begins with the chart of the last release, which has another name for the permission, and no node
 * rules.
 */
@NeedsRoot
class ChartLifecycleIT {
  private static final String PERMISSION = "herald-dead-endpoints";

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

      assertGrantedBy("install herald " + earlier + " --create-namespace", "herald-mark-pods");
      // An operator who has protected the pools by hand can upgrade too.
      kubectl("apply -k " + Checkout.file("manifests/keep-pools"));
      assertGrantedBy("upgrade herald " + chart, PERMISSION);
      assertThat(hasNodeRules()).as("an upgrade keeps them off").isFalse();
      assertGrantedBy("rollback herald 1", "herald-mark-pods");
      assertGrantedBy("rollback herald 2", PERMISSION);
      assertGrantedBy(
          "upgrade herald "
              + chart
              + " --set withdrawDeadEndpoints=false,speaker.nodeRules.enabled=true");

      // The speakers' DaemonSet exists, so the policy must be created before the permission.
      kubectl("delete -k " + Checkout.file("manifests/dead-endpoints/policy"));
      kubectl("delete -k " + Checkout.file("manifests/keep-pools"));
      assertGrantedBy("upgrade herald " + chart + " --reset-values", PERMISSION);
      assertThat(hasNodeRules()).as("an upgrade keeps them on").isTrue();
      assertThat(version("validatingadmissionpolicybinding/" + PERMISSION))
          .isLessThan(version("clusterrolebinding/" + PERMISSION));
      assertGrantedBy("upgrade herald " + chart, PERMISSION);

      assertGrantedBy("uninstall herald");
      assertThat(kubectl("get validatingadmissionpolicies -o name").lines()).hasSize(2);
      assertGrantedBy("install herald " + chart, PERMISSION);
      assertThat(hasNodeRules()).as("a new installation has them").isTrue();
    }
  }

  private boolean hasNodeRules() {
    return kubectl("-n lb get daemonset speaker -o jsonpath={.spec}").contains("NET_ADMIN");
  }

  private String earlierChart() {
    var script = "git -C \"$1\" archive $3 | tar -x -C \"$2\" && \"$2/bin/chart\"";
    return Chart.run(
            "sh",
            "-c",
            script,
            "sh",
            Checkout.file(".").toString(),
            folder.toString(),
            LastRelease.COMMIT)
        .orThrow("the chart of " + LastRelease.COMMIT)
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
