package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs Herald from the release folder only, with and without Helm. This class runs late,
 * because uninstalled speakers lose their permissions before they terminate.
 */
@OnCluster(nodes = 2)
class ChartIT {
  private static final Path FRR = Checkout.file("cluster-bootstrap/target/herald-frr-image.tar");
  private static final Path RELEASE = Checkout.file("real-cluster/target/release");

  private final TestCluster herald;

  ChartIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void release_installedUpgradedAndRemovedByHelm_losesNoRequestAndKeepsThePools(
      @TempDir Path folder) throws IOException {
    var helm = Chart.helm(herald.cluster().controlPlane().kubeconfig());
    assumeTrue(helm.isPresent(), Chart.MISSING);
    assumeTrue(Files.exists(FRR), "run bin/image frr first");
    assumeTrue(Files.exists(LoopbackRegistry.PROGRAM), "install docker-registry first");
    String image;
    try (var registry = new LoopbackRegistry(folder)) {
      image = pushAndPull(registry.host() + "/team", helm.get(), folder);
    }
    commandsOfTheRelease_run(folder);
    billOfMaterials_listsJarsAndDebianPackages();
    herald.cluster().load(folder.resolve("pulled.tar"));
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");

    var chart = folder.resolve("herald-9.8.7.tgz").toString();
    // Helm adopts the objects that kustomize has installed.
    var notes =
        helm(
            helm.get(),
            "install herald " + chart + " --take-ownership --set controller.logLevel=info");
    assertThat(notes).contains("Without effect").contains("controller.logLevel");
    assertThat(speaker("{.spec.template.spec.containers[0].image}")).isEqualTo(image);
    assertThat(herald.awaitPage(address)).startsWith("web-");

    // The speakers restart one after the other, while a client keeps sending requests.
    var probe = herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
    helm(helm.get(), "upgrade herald " + chart + " --set speaker.logLevel=debug");
    var result = probe.stop();
    assertThat(result.answered()).isPositive();
    assertThat(result.lost() - result.cut()).as("%s", result).isZero();
    assertThat(herald.kubectl("-n herald-system get configmap herald-settings -o yaml"))
        .contains("HERALD_LOG_LEVEL: debug");
    assertThat(herald.awaitPage(address)).startsWith("web-");

    var permission = "get clusterroles,clusterrolebindings -o name";
    assertThat(herald.kubectl(permission).lines())
        .filteredOn(name -> name.endsWith("/herald-dead-endpoints"))
        .hasSize(2);

    helm(helm.get(), "uninstall herald");
    assertThat(herald.kubectl(permission)).doesNotContain("herald-dead-endpoints");
    assertThat(herald.kubectl("-n herald-system get daemonsets,ipaddresspools -o name").lines())
        .containsExactly("ipaddresspool.metallb.io/lan");

    // The same release is now installed without Helm.
    herald.kubectl("apply -f " + RELEASE.resolve("herald.yaml"));
    herald.awaitSpeakers();
    assertThat(speaker("{.spec.template.spec.containers[0].image}")).isEqualTo(image);
    herald.service("second", "web");
    assertThat(herald.awaitPage(herald.awaitAddress("second"))).startsWith("web-");
    assertThat(herald.addresses("web")).containsExactly(address);
  }

  /**
   * Pushes a release, and pulls its image and its chart into the folder, since the nodes do not
   * reach this machine's loopback interface.
   *
   * @return the image's name
   */
  private static String pushAndPull(String registry, Kubectl helm, Path folder) {
    var release =
        "v9.8.7 --built --push --insecure --registry %s --to %s".formatted(registry, RELEASE);
    Chart.script("release", release.split(" ")).orThrow("bin/release");
    var image = registry + "/herald:9.8.7";
    for (var name : List.of(image, registry + "/herald-frr:9.8.7")) {
      var index = Chart.run("skopeo", "inspect", "--raw", "--tls-verify=false", "docker://" + name);
      assertThat(Json.read(index.orThrow("skopeo inspect")).findValues("platform")).isNotEmpty();
    }
    var archive = "docker-archive:%s:%s".formatted(folder.resolve("pulled.tar"), image);
    Chart.run("skopeo", "copy", "--src-tls-verify=false", "docker://" + image, archive)
        .orThrow("skopeo copy");
    var pull =
        "pull oci://%s/charts/herald --version 9.8.7 --plain-http -d %s"
            .formatted(registry, folder);
    helm.run("", pull.split(" ")).orThrow("helm pull");
    return image;
  }

  private void commandsOfTheRelease_run(Path folder) {
    var kubeconfig = "KUBECONFIG=" + herald.cluster().controlPlane().kubeconfig();
    var plugin = folder.resolve("kubectl-herald/kubectl-herald").toString();
    var unpack = "tar -C %s -xf %s/kubectl-herald".formatted(folder, RELEASE);

    Chart.run("sh", "-c", unpack + ".tar.gz").orThrow("tar");
    assertThat(
            Chart.run(
                    "env",
                    "-i",
                    "JAVA_HOME=" + System.getProperty("java.home"),
                    kubeconfig,
                    plugin,
                    "status")
                .output())
        .contains("speakers in namespace herald-system");

    Chart.run("sh", "-c", unpack + "-linux-$(dpkg --print-architecture).tar.gz").orThrow("tar");
    assertThat(
            Chart.run("env", "-i", "JAVA_HOME=/nonexistent", kubeconfig, plugin, "status").output())
        .contains("speakers in namespace herald-system");
  }

  private static void billOfMaterials_listsJarsAndDebianPackages() throws IOException {
    assertThat(
            Json.read(Files.readString(RELEASE.resolve("herald.cdx.json")))
                .findValuesAsText("purl"))
        .anyMatch(purl -> purl.startsWith("pkg:maven/com.typesafe.akka/akka-actor_2.13@2.8.5"))
        .anyMatch(purl -> purl.startsWith("pkg:deb/debian/libpcap0.8@"))
        .noneMatch(purl -> purl.contains("SNAPSHOT") || purl.contains("junit"));
    assertThat(
            Json.read(Files.readString(RELEASE.resolve("herald-frr.cdx.json")))
                .findValuesAsText("name"))
        .contains("frr");
  }

  private String speaker(String path) {
    return herald.kubectl("-n herald-system get daemonset speaker -o jsonpath=" + path);
  }

  private static String helm(Kubectl helm, String command) {
    return helm.run("", (command + " -n herald-system --wait --timeout 3m").split(" "))
        .orThrow("helm " + command);
  }
}
