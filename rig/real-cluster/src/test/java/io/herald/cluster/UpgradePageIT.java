package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Checkout;
import io.herald.lab.cli.ControlServer;
import io.herald.lab.network.Daemon;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Installs the last release with BGP and spreading, and upgrades it with the commands of
 * docs/upgrade.md while clients are connected. It then goes back in the same way.
 */
@OnCluster(installed = false, nodes = 2)
@LongRunning
class UpgradePageIT {
  private static final Manual PAGE = new Manual("docs/upgrade.md");

  /** Spread addresses: two on layer 2, and one behind the router. */
  private static final List<Target> TARGETS =
      List.of(
          new Target(Policy.Local, true, false, false),
          new Target(Policy.Local, true, false, true),
          new Target(Policy.Local, true, true, false));

  private static final String ROUTE = "10.99.0.211/32";

  /**
   * Creates the earlier version's checkout as its bin/image would leave it. Its releases lack the
   * plugin and the bills of materials, which the cached image cannot provide.
   */
  private static final String PREVIOUS =
      """
      source bin/.images
      mkdir -p ../previous/image/target && cd ../previous
      git -C '%s' archive %s bin image docs manifests CHANGELOG.md pom.xml | tar -x
      ln -s ../herald/rig . && ln -sf ../../herald/bin/cluster bin/
      name_archive '%s' image/target/herald-image.tar herald:%5$s-dev
      name_archive '%s' image/target/herald-frr-image.tar herald-frr:%5$s
      image/manifests %5$s-dev
      ln -sf /bin/true image/commands
      ln -sf /bin/true image/sbom
      """;

  private static final String BGP =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: routed, namespace: herald-system}
      spec: {addresses: [10.99.0.0/24, "fd00:99::/112"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: routed, namespace: herald-system}
      spec: {ipAddressPools: [routed]}
      ---
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: router, namespace: herald-system}
      spec: {myASN: %d, peerASN: %d, peerAddress: %s, dualStackAddressFamily: true, enableGracefulRestart: true}
      """;

  private static final String HELM_INSTALL =
      "helm install herald -n herald-system --create-namespace --take-ownership"
          + " --set speaker.frr.enabled=true,speaker.spread.enabled=true ";

  /** How the earlier version was installed, and the commands to upgrade and go back. */
  enum Way {
    KUBECTL(
        "kubectl apply -k target/manifests/overlays/bgp-spread",
        PAGE.script("Upgrade with kubectl"),
        "../previous/bin/load --ssh node1,node2\nkubectl apply -k ../previous/target/manifests/$(bin/installed-overlay)"),
    KUBECTL_FRR_ON_NODE(
        "kubectl apply -k target/manifests/overlays/bgp-frr-on-node-spread",
        PAGE.script("Upgrade with kubectl"),
        "../previous/bin/load --ssh node1,node2\nkubectl apply -k ../previous/target/manifests/$(bin/installed-overlay)"),
    SCRIPT(
        "bin/install --bgp --spread",
        PAGE.script("Upgrade with bin/install"),
        PAGE.script("Go back with bin/install")),
    HELM(
        HELM_INSTALL + "$(bin/chart --built)",
        PAGE.script("Upgrade with Helm"),
        "helm rollback herald -n herald-system"),
    RELEASE_SCRIPT(
        "bin/install --bgp --spread --image registry.example/team/herald:" + LastRelease.VERSION,
        "bin/install --image registry.example/team/herald:1.2.3",
        "bin/install --from ../previous --image registry.example/team/herald:"
            + LastRelease.VERSION),
    RELEASE_KUBECTL(
        "kubectl apply -f herald-bgp-spread.yaml",
        new Manual("docs/releases.md").script("Upgrade a release with kubectl"),
        "kubectl apply -f ../previous/$(sh installed-overlay --file) -f ../previous/keep-pools.yaml -f ../previous/withdraw-dead-endpoints.yaml"),
    RELEASE_HELM(
        HELM_INSTALL + "herald-" + LastRelease.VERSION + ".tgz",
        new Manual("docs/releases.md").script("Upgrade a release with Helm"),
        "helm rollback herald -n herald-system");

    private final String install;
    private final String upgrade;
    private final String goBack;

    Way(String install, String upgrade, String goBack) {
      this.install = install;
      this.upgrade = upgrade;
      this.goBack = goBack;
    }

    String overlay() {
      return this == KUBECTL_FRR_ON_NODE ? "bgp-frr-on-node-spread" : "bgp-spread";
    }

    boolean isRelease() {
      return this == RELEASE_SCRIPT || usesReleaseFiles();
    }

    boolean usesReleaseFiles() {
      return this == RELEASE_KUBECTL || this == RELEASE_HELM;
    }
  }

  private final TestCluster herald;
  private final RealCluster cluster;
  private final Workload workload;
  private final BgpRouter router;
  private final List<NodesFrr> frrOfNodes = new ArrayList<>();

  @TempDir Path folder;
  @AutoClose private LoopbackRegistry registry;
  private Terminal terminal;

  UpgradePageIT(TestCluster herald) {
    this.herald = herald;
    cluster = herald.cluster();
    workload = new Workload(cluster, herald.api());
    router = herald.router(3);
  }

  @BeforeEach
  void checkOutBothVersions() throws Exception {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    Prerequisites.require(Files.exists(LoopbackRegistry.PROGRAM), "install docker-registry first");
    terminal = Terminal.inCopy(cluster, folder.resolve("herald")).withHelm();
    terminal.succeed(
        PREVIOUS.formatted(
            Checkout.file("."),
            LastRelease.COMMIT,
            UpgradeIT.earlierImage(),
            TestCluster.FRR_IMAGE,
            LastRelease.VERSION));
    registry = new LoopbackRegistry(folder);
    herald.uninstall();
  }

  @AfterEach
  void removeHerald() {
    // FRR 8.4 can crash when the graceful restart of a dynamic neighbor times out.
    router.daemons().forEach(daemon -> daemon.terminate(Duration.ofSeconds(5)));
    herald.clean();
    herald.api().delete("/apis/metallb.io/v1beta2/namespaces/herald-system/bgppeers");
    herald.api().delete("/apis/metallb.io/v1beta1/namespaces/herald-system/bgpadvertisements");
    herald.uninstall();
    herald.kubectl("-n herald-system delete secret -l owner=helm");
    frrOfNodes.forEach(NodesFrr::close);
  }

  @ParameterizedTest
  @EnumSource
  void upgrade_asThePageSays_keepsTheOverlayAndEveryConnection(Way way) throws Exception {
    if (way == Way.KUBECTL_FRR_ON_NODE) {
      var neighbor = herald.router(2).host().addresses().ipv4();
      cluster.nodes().forEach(node -> frrOfNodes.add(new NodesFrr(cluster, node, neighbor)));
    }
    // bin/load sends its images to this server.
    try (var orders = ControlServer.start(cluster.folder(), new ClusterOrders(cluster))) {
      if (way.isRelease()) {
        releaseBothVersions();
      } else {
        type(way, "../previous/bin/load --ssh node1,node2");
      }
      type(way, "cd ../previous && " + way.install);
      createServices();
      var before = images();
      assertThat(before).allMatch(image -> image.contains(":" + LastRelease.VERSION));

      follow(way, "upgrade", way.upgrade);
      // The images are compared as sets, because the number of FRR's containers depends on the
      // version.
      assertThat(Set.copyOf(images()))
          .hasSameSizeAs(Set.copyOf(before))
          .doesNotContainAnyElementsOf(before);

      // The page has a command before and two after going back, which the installer does not need.
      var frr = PAGE.commands("Go back with BGP").stream().map(command -> command.text()).toList();
      boolean byHand = way.overlay().equals("bgp-spread") && !way.goBack.contains("bin/install --");
      follow(
          way,
          "go back",
          byHand
              ? String.join("\n", "set -e", frr.get(0), way.goBack, frr.get(1), frr.get(2))
              : way.goBack);
      assertThat(images()).isEqualTo(before);
    }
  }

  /** The nodes get the releases' archives, because they do not reach the registry. */
  private void releaseBothVersions() throws IOException {
    terminal.succeed(
        registry.adapt(
            "../previous/bin/release "
                + LastRelease.VERSION
                + " --built --registry registry.example/team"
                + " --to \"$PWD/target/previous\""));
    registry.release(terminal);
    for (var release : List.of("previous", "release")) {
      for (var archive : List.of("herald-image.tar", "herald-frr-image.tar")) {
        cluster.load(folder.resolve("herald/target").resolve(release).resolve(archive));
      }
    }
  }

  private void createServices() {
    workload.create(TARGETS);
    herald.kubectl("scale deployment/server --replicas=" + cluster.nodes().size());
    router.daemons().forEach(Daemon::start);
    router.leads(cluster.clientHost(), "10.99.0.0/24");
    herald.apply(
        BGP.formatted(BgpRouter.NODES_ASN, BgpRouter.ASN, router.host().addresses().ipv4()));
    awaitRoutedAndSpread();
  }

  private void follow(Way way, String step, String commands) {
    try (var connections = OpenConnections.open(cluster.clientHost(), TARGETS, 20)) {
      type(way, commands);
      assertThat(terminal.succeed("bin/installed-overlay").strip())
          .isEqualTo("overlays/" + way.overlay());
      awaitRoutedAndSpread();

      var outcomes = connections.end();
      var broken = outcomes.stream().filter(OpenConnections.Outcome::broken).toList();
      Figures.print(
          step + ", " + way,
          "%d of %d connections broke".formatted(broken.size(), outcomes.size()));
      assertThat(broken).as(step).isEmpty();
    }
  }

  private void awaitRoutedAndSpread() {
    herald.kubectl("-n herald-system rollout status daemonset/speaker --timeout=360s");
    herald.awaitRoutes(router, ROUTE);
    workload.awaitHealthy(TARGETS);
  }

  /** Runs commands in the new version's directory, with this cluster's options for bin/load. */
  private void type(Way way, String commands) {
    var own =
        commands.replaceAll("bin/load .*", "bin/load --built --bgp --cluster " + cluster.id());
    terminal.succeed((way.usesReleaseFiles() ? "cd target/release\n" : "") + registry.adapt(own));
  }

  private List<String> images() {
    return herald.api().list("/apis/apps/v1/namespaces/herald-system/daemonsets").stream()
        .flatMap(daemonSet -> daemonSet.path("spec").findValuesAsText("image").stream())
        .toList();
  }
}
