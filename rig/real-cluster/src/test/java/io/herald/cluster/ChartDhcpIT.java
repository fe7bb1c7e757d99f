package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the chart with a DHCP pool on an API server that does not have the CRDs yet. */
@NeedsRoot
class ChartDhcpIT {
  @Test
  void pool_isCreatedWithItsCrd_andLeftAloneByUpgrades(@TempDir Path folder) {
    Prerequisites.require(
        Programs.installed().isPresent(), "run rig/real-cluster/programs/install first");
    try (var cluster = RealCluster.start(ClusterOptions.withoutNodes(""))) {
      var helm = Chart.helm(cluster.controlPlane().kubeconfig());
      Prerequisites.require(helm.isPresent(), Chart.MISSING);
      var chart = Chart.script("chart", "--to", folder.toString()).orThrow("bin/chart").strip();
      var install =
          ("upgrade --install herald "
                  + chart
                  + " -n lb --create-namespace --wait --set dhcp.enabled=true")
              .split(" ", -1);

      helm.get().run("", install).orThrow("helm install");
      cluster
          .kubectl(
              "-n",
              "lb",
              "patch",
              "ipaddresspool",
              "dhcp",
              "--type=merge",
              "-p",
              "{\"spec\": {\"autoAssign\": false}}")
          .orThrow("kubectl patch");
      helm.get().run("", install).orThrow("helm upgrade");

      assertThat(
              cluster
                  .kubectl(
                      "-n", "lb", "get", "ipaddresspool/dhcp", "l2advertisement/dhcp", "-o", "yaml")
                  .orThrow("kubectl get"))
          .contains("dhcp: {}", "autoAssign: false");

      var edit = "{\"spec\": {\"ipAddressPools\": [\"fixed\"]}}";
      cluster
          .kubectl("-n", "lb", "patch", "l2advertisement/dhcp", "--type=merge", "-p", edit)
          .orThrow("kubectl patch");
      cluster.kubectl("-n", "lb", "delete", "ipaddresspool/dhcp").orThrow("kubectl delete");
      helm.get().run("", install).orThrow("helm upgrade");
      assertThat(objects(cluster)).contains("- fixed").doesNotContain("dhcp: {}");

      helm.get()
          .run("", "upgrade", "herald", chart, "-n", "lb", "--set", "dhcp.enabled=false")
          .orThrow("helm upgrade");
      helm.get().run("", install).orThrow("helm upgrade");
      assertThat(objects(cluster)).as("turned on by an upgrade").contains("- fixed", "dhcp: {}");
    }
  }

  private static String objects(RealCluster cluster) {
    return cluster
        .kubectl("-n", "lb", "get", "ipaddresspools,l2advertisements", "-o", "yaml")
        .orThrow("kubectl get");
  }
}
