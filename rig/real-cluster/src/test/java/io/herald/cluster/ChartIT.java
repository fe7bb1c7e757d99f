package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs Herald from a release as docs/releases.md describes, with and without Helm. This class
 * runs late, because uninstalled speakers lose their permissions before they terminate.
 */
@OnCluster(nodes = 2)
@TestMethodOrder(OrderAnnotation.class)
class ChartIT {
  private static final Manual PAGE = new Manual("docs/releases.md");

  private final TestCluster herald;

  @TempDir Path folder;
  @AutoClose private LoopbackRegistry registry;
  private Terminal terminal;
  private Path release;

  ChartIT(TestCluster herald) {
    this.herald = herald;
  }

  @BeforeEach
  void startRegistry() throws IOException {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    Prerequisites.require(Files.exists(LoopbackRegistry.PROGRAM), "install docker-registry first");
    terminal = Terminal.inCopy(herald.cluster(), folder.resolve("herald")).withHelm();
    release = folder.resolve("herald/target/release");
    registry = new LoopbackRegistry(folder);
  }

  @Test
  @Order(1)
  void load_intoARegistry_pushesEveryImageThatTheChartAndTheKustomizationsName()
      throws IOException {
    terminal.succeed(
        registry.adapt("bin/load --registry registry.example/team --bgp --built --insecure"));

    var rendered = new ArrayList<String>();
    rendered.add(
        terminal.succeed("helm template \"$(bin/chart --built)\" --set speaker.frr.enabled=true"));
    for (var page : List.of("docs/image.md", Manual.MIGRATION.toString())) {
      var kustomization = new Manual(page).yaml().replace("/node-rules]", "/bgp-node-rules]");
      Files.writeString(folder.resolve("kustomization.yaml"), registry.adapt(kustomization));
      rendered.add(terminal.succeed("kubectl kustomize .."));
    }

    for (var objects : rendered) {
      var images =
          Json.readAll(objects).stream()
              .flatMap(object -> object.findValuesAsText("image").stream());
      assertThat(images.distinct()).hasSize(2).allSatisfy(this::assertPushed);
    }
  }

  @Test
  @Order(2)
  void release_installedUpgradedAndRemovedByHelm_losesNoRequestAndKeepsThePools()
      throws IOException {
    registry.release(terminal);
    var image = registry.host() + "/team/herald:1.2.3";
    assertPushed(image);
    assertPushed(registry.host() + "/team/herald-frr:10.3-1");
    commandsOfTheRelease_run();
    billOfMaterials_listsJarsAndDebianPackages();
    filesForReplacingMetalLb_useOnlyItsNamespace();
    assertThat(release.resolve("NOTES.md")).content().doesNotContain("](docs/");
    // The nodes do not reach this machine's loopback interface.
    terminal.succeed(
        "skopeo copy --src-tls-verify=false docker://%1$s docker-archive:../pulled.tar:%1$s"
            .formatted(image));
    herald.cluster().load(folder.resolve("pulled.tar"));
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");

    // Helm adopts the objects that kustomize has installed.
    var adoption = Chart.HELM == 3 ? "" : "--server-side=false ";
    var notes = helm(PAGE.script("Install with Helm"), adoption + "--set controller.logLevel=info");
    assertThat(notes).contains("Without effect").contains("controller.logLevel");
    assertThat(speaker("{.spec.template.spec.containers[0].image}")).isEqualTo(image);
    assertThat(herald.awaitPage(address)).startsWith("web-");

    // The speakers restart one after the other, while a client keeps sending requests.
    var probe = herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
    helm(
        new Manual("docs/releases.md").script("Upgrade a release with Helm"),
        "--set speaker.logLevel=debug");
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

    helm("helm uninstall herald", "-n herald-system");
    assertThat(herald.kubectl(permission)).doesNotContain("herald-dead-endpoints");
    assertThat(herald.kubectl("-n herald-system get daemonsets,ipaddresspools -o name").lines())
        .containsExactly("ipaddresspool.metallb.io/lan");

    // The same release is now installed without Helm.
    terminal.succeed("cd target/release\n" + PAGE.script("Install with kubectl"));
    assertThat(speaker("{.spec.template.spec.containers[0].image}")).isEqualTo(image);
    assertThat(speaker("{.spec.template.spec.containers[0].env[*].name}"))
        .contains("HERALD_NODE_RULES_ENABLED");
    herald.service("second", "web");
    assertThat(herald.awaitPage(herald.awaitAddress("second"))).startsWith("web-");
    assertThat(herald.addresses("web")).containsExactly(address);
  }

  private void assertPushed(String image) {
    assertThat(image).startsWith(registry.host() + "/");
    var index = terminal.succeed("skopeo inspect --raw --tls-verify=false docker://" + image);
    assertThat(Json.read(index).findValues("platform")).isNotEmpty();
  }

  private void filesForReplacingMetalLb_useOnlyItsNamespace() throws IOException {
    for (var command : PAGE.kubectl("Replace MetalLB")) {
      var objects =
          Json.readAll(Files.readString(release.resolve(command.replace("apply -f ", ""))));
      assertThat(objects)
          .flatMap(object -> object.path("subjects").findValuesAsText("namespace"))
          .containsOnly("metallb-system");
    }
  }

  private void commandsOfTheRelease_run() {
    var kubeconfig = "KUBECONFIG=" + herald.cluster().controlPlane().kubeconfig();
    var plugin = folder.resolve("kubectl-herald/kubectl-herald").toString();
    var unpack = "tar -C %s -xf %s/kubectl-herald".formatted(folder, release);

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

  private void billOfMaterials_listsJarsAndDebianPackages() throws IOException {
    assertThat(
            Json.read(Files.readString(release.resolve("herald.cdx.json")))
                .findValuesAsText("purl"))
        .anyMatch(purl -> purl.startsWith("pkg:maven/com.typesafe.akka/akka-actor_2.13@2.8.5"))
        .anyMatch(purl -> purl.startsWith("pkg:deb/debian/libpcap0.8@"))
        .noneMatch(purl -> purl.contains("SNAPSHOT") || purl.contains("junit"));
    assertThat(
            Json.read(Files.readString(release.resolve("herald-frr.cdx.json")))
                .findValuesAsText("name"))
        .contains("frr");
  }

  private String speaker(String path) {
    return herald.kubectl("-n herald-system get daemonset speaker -o jsonpath=" + path);
  }

  private String helm(String command, String options) {
    return terminal.succeed(registry.adapt(command).strip() + " --wait --timeout 5m " + options);
  }
}
