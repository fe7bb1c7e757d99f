package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.OnePod;
import io.herald.cluster.spread.EchoConnections;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Checkout;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs, upgrades and removes Herald with its installer, on a cluster with running speakers. */
@OnCluster(installed = false, nodes = 2)
class InstallerIT {
  private static final String RANGES = "192.168.1.208/28 fd00:192:168:1::210/124";
  private static final String OWN = "kubectl -n herald-system ";

  /** The built image's second name. Switching between its names replaces every speaker. */
  private static final String OTHER_NAME = " --image herald:0.9.0";

  /** An image that the nodes have, and whose container cannot start a speaker. */
  private static final String BAD_IMAGE = " --image localhost/box:1";

  private static final String EDITS =
      """
      set -e
      kubectl -n herald-system create secret generic registry
      kubectl -n herald-system patch serviceaccount speaker -p '{"imagePullSecrets": [{"name": "registry"}]}'
      kubectl -n herald-system patch daemonset speaker --type=json -p '[
        {"op": "add", "path": "/spec/template/spec/tolerations/-", "value": {"key": "edge", "operator": "Exists"}},
        {"op": "add", "path": "/spec/template/spec/nodeSelector/kubernetes.io~1arch", "value": "'$(dpkg --print-architecture)'"},
        {"op": "add", "path": "/spec/template/spec/imagePullSecrets", "value": [{"name": "registry"}]},
        {"op": "add", "path": "/spec/template/spec/containers/0/resources/limits/memory", "value": "400Mi"}]'
      """;

  /**
   * Runs a command as a terminal's foreground job, and presses Ctrl-C when its output has a text.
   * The command gets the default action for SIGINT, because a build in the background and all its
   * child processes ignore that signal.
   */
  private static final String INTERRUPTED =
      """
      set -m
      : >output
      env --default-signal=INT %s >output 2>&1 &
      timeout 200 sh -c 'until grep -q "%s" output; do sleep 0.02; done'
      kill -INT -- -$!
      wait $!
      status=$?
      cat output
      exit $status
      """;

  private final TestCluster herald;
  private final Terminal terminal;

  InstallerIT(TestCluster herald, @TempDir Path folder) {
    this.herald = herald;
    terminal = new Terminal(herald.cluster(), folder).onClient();
  }

  /** The speakers have no trial period here, which would add 40 s to each upgrade. */
  @BeforeEach
  void prepareAnEmptyNamespace() {
    herald.uninstall();
    herald.kubectl("apply -f manifests/base/namespace.yaml");
    herald.kubectl(
        "-n herald-system create configmap herald-settings --from-literal=HERALD_CLUSTER_UPDATE_TRIAL=0s");
  }

  @AfterEach
  void remove() {
    herald.uninstall();
    terminal.run(
        OWN
            + "delete --ignore-not-found configmap/herald-settings secret/registry; "
            + OWN
            + "delete ipaddresspools,l2advertisements --all");
  }

  @Test
  @Tag("gate")
  void install_withRanges_servesAService() {
    assertThat(terminal.succeed("bin/install " + RANGES)).contains("keep TCP connections");

    assertAServiceAnswers();
  }

  @Test
  @ExpectedFaults(ExpectedFaults.EXIT)
  void edits_surviveAFailedUpgrade_andTheNextRun() {
    terminal.succeed("bin/install " + RANGES);
    edit();

    var failed = terminal.run("bin/install" + BAD_IMAGE);
    assertThat(failed.exit()).as(failed.output()).isEqualTo(1);
    assertThat(failed.output()).contains("the previous speakers are ready again");
    terminal.succeed("bin/install");

    assertEdited("herald:");
  }

  @Test
  @ExpectedFaults(ExpectedFaults.EXIT)
  void edits_surviveAnUpgradeThatIsUndoneByHand() {
    assertThat(terminal.succeed("bin/install " + RANGES)).contains("keep TCP connections");
    edit();
    terminal.run(INTERRUPTED.formatted("bin/install --no-node-rules" + BAD_IMAGE, "waiting for"));

    assertThat(terminal.succeed("bin/herald undo")).contains("discards", "box:1");
    terminal.succeed("bin/install --no-node-rules" + OTHER_NAME);

    assertEdited("herald:0.9.0");
    assertThat(terminal.succeed("bin/installed-overlay").strip()).isEqualTo("base");
  }

  @Test
  void interruptedUpgrade_saysWhatIsLeft_andTheNextRunFinishesIt() {
    terminal.succeed("bin/install " + RANGES);
    var points =
        List.of(
            "checking the cluster", "installing ", "speaker configured", "waiting for", "  1 of ");

    try (var clients = connect()) {
      for (int i = 0; i < points.size(); i++) {
        var install = "bin/install" + (i % 2 == 0 ? OTHER_NAME : "");
        var result = terminal.run(INTERRUPTED.formatted(install, points.get(i)));
        assertThat(result.exit()).as(result.output()).isNotZero();
        assertThat(result.output()).containsPattern("interrupted: .*(nothing was changed|again)");

        assertThat(terminal.succeed(install)).contains("Herald is ready");
        assertThat(pods().contains("\"herald:0.9.0\"")).isEqualTo(i % 2 == 0);
      }
      assertUnbroken(clients);
    }
  }

  @Test
  void turnedOffFeatures_areOffInThePods_whateverKubectlsPreferences() {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    herald.cluster().load(TestCluster.FRR_IMAGE);
    terminal.succeed(
        """
        mkdir -p home/.kube
        cat >home/.kube/kuberc <<END
        apiVersion: kubectl.config.k8s.io/v1beta1
        kind: Preference
        defaults: [{command: apply, options: [{name: server-side, default: "true"}]}]
        END
        """);
    assertThat(
            terminal.succeed(
                "HOME=$PWD/home kubectl apply --dry-run=server -f manifests/base/namespace.yaml"))
        .contains("serverside-applied");
    var install = "HOME=$PWD/home bin/install ";
    terminal.succeed(install + "--bgp --spread");

    terminal.succeed(install + "--no-bgp --no-node-rules");
    await()
        .untilAsserted(() -> assertThat(pods()).doesNotContain("zebra", "NET_ADMIN", "_ENABLED"));

    terminal.succeed(install + "--spread");
    herald.kubectl("-n herald-system set env daemonset/speaker HERALD_SPREAD_ENABLED=false");
    herald.kubectl("-n herald-system rollout status daemonset/speaker --timeout=2m");
    for (var image : List.of(OTHER_NAME, "")) {
      assertThat(terminal.succeed(install + image)).doesNotContain("overwrites your");
      assertThat(
              herald.kubectl(
                  "-n herald-system get pods -o jsonpath={..env[?(@.name=='HERALD_SPREAD_ENABLED')].value}"))
          .isEqualTo("false false");
    }
  }

  @Test
  void nodeRulesThatCannotLoad_areNotPromised() {
    terminal.succeed("bin/install " + RANGES);
    herald.kubectl(
        "-n herald-system patch daemonset speaker -p {\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"speaker\","
            + "\"volumeMounts\":[{\"name\":\"tmp\",\"mountPath\":\"/usr/sbin\"}]}]}}}}");
    herald.replaceSpeakers();

    assertThat(terminal.succeed("bin/install"))
        .containsPattern("connections will not survive.*do not work on .*nft")
        .doesNotContain("keep TCP connections");
    var pod = herald.kubectl("-n herald-system get pods -o jsonpath={.items[0].metadata.name}");
    assertThat(
            herald.kubectl(
                "get --raw /api/v1/namespaces/herald-system/pods/" + pod + ":8558/proxy/metrics"))
        .contains("\nherald_spread_problem 1");
  }

  @Test
  void releasesPlugin_outsideAClone_installsUpgradesAndUninstalls() {
    terminal.succeed(
        "image/commands '%s' \"$PWD/plugin.tar.gz\" %s && tar -xf plugin.tar.gz"
            .formatted(TestCluster.IMAGE.toAbsolutePath(), herald.image()));
    var plugin = "cd / && PATH=$OLDPWD/kubectl-herald:$PATH kubectl herald ";

    assertThat(terminal.succeed(plugin + "install " + RANGES)).contains("Next, run");
    assertAServiceAnswers();
    terminal.succeed(plugin + "install --spread");
    assertThat(pods()).contains("HERALD_SPREAD_ENABLED");
    var address = herald.addresses("web");
    terminal.succeed(plugin + "uninstall");

    assertThat(herald.kubectl("get clusterroles,daemonsets,ipaddresspools -A -o name"))
        .contains("ipaddresspool.metallb.io/default")
        .doesNotContain("herald", "speaker");
    assertThat(herald.addresses("web")).isEqualTo(address);
    assertThat(terminal.succeed(plugin + "uninstall")).contains("nothing to remove");
  }

  @Test
  void export_appliedWithKubectl_servesAService() {
    terminal.succeed(
        "KUBECONFIG=/dev/null bin/herald install --export %s %s >herald.yaml"
            .formatted(RANGES, OTHER_NAME));

    terminal.succeed("kubectl apply -f herald.yaml || { sleep 2; kubectl apply -f herald.yaml; }");

    assertAServiceAnswers();
  }

  @Test
  void withoutJava_theBuiltImagesJavaRunsTheChecks() {
    terminal.succeed(
        """
        set -e
        mkdir clone && cp -rL bin manifests clone/
        ln -s '%s' '%s' clone/
        """
            .formatted(
                Checkout.file("image").toAbsolutePath(),
                Checkout.file("pom.xml").toAbsolutePath()));

    assertThat(terminal.succeed("clone/bin/install --check" + OTHER_NAME))
        .contains("checking the cluster", "no problems found");
  }

  @Test
  void lastReleasesInstallation_isUpgradedAndRolledBack_withItsEditsAndConnections()
      throws Exception {
    herald.cluster().load(UpgradeIT.earlierImage());
    var release = " --image " + LastRelease.IMAGE;
    terminal.succeed(
        "mkdir previous && git -C '%s' archive %s bin image manifests pom.xml | tar -xC previous"
            .formatted(Checkout.file(".").toAbsolutePath(), LastRelease.COMMIT));
    // The release is not built here, so its script installs with kubectl alone.
    var previous = "HERALD_INSTALLER=kubectl previous/bin/install ";
    terminal.succeed(previous + RANGES + release);
    edit();
    var adopted = herald.kubectl("-n herald-system get pods -o name");

    try (var clients = connect()) {
      assertThat(terminal.succeed("bin/install --from previous" + release))
          .doesNotContain("overwrites");
      assertThat(herald.kubectl("-n herald-system get pods -o name")).isEqualTo(adopted);
      terminal.succeed("bin/install");
      assertThat(pods()).doesNotContain(LastRelease.COMMIT);
      terminal.succeed(previous + release);
      assertUnbroken(clients);
    }
    assertEdited(LastRelease.IMAGE);
  }

  private void edit() {
    terminal.succeed(EDITS);
    herald.replaceSpeakers();
  }

  /** Asserts that every speaker runs with the edits, and with this image. */
  private void assertEdited(String image) {
    assertThat(herald.api().list("/api/v1/namespaces/herald-system/pods"))
        .isNotEmpty()
        .allSatisfy(
            pod ->
                assertThat(pod.path("spec").toString())
                    .contains("\"edge\"", "400Mi", "\"image\":\"" + image)
                    .containsPattern("nodeSelector\":[^}]*kubernetes.io/arch"));
    assertThat(
            herald.kubectl(
                "-n herald-system get daemonset/speaker serviceaccount/speaker -o jsonpath={..imagePullSecrets[*].name}"))
        .isEqualTo("registry registry");
  }

  private String pods() {
    return herald.kubectl("-n herald-system get pods -o jsonpath={.items[*].spec}");
  }

  private void assertAServiceAnswers() {
    herald.web("web", 1);
    assertThat(herald.awaitPage(herald.awaitAddress("web"))).startsWith("web-");
  }

  private Clients connect() {
    var cluster = herald.cluster();
    herald.apply(OnePod.manifest(cluster.nodes()));
    var application = new OnePod(herald.api(), cluster.nodes());
    application.awaitNode();
    var addresses =
        OnePod.SERVICES.stream()
            .flatMap(name -> application.awaitAddresses(name).stream())
            .toList();
    addresses.forEach(herald::awaitAnnouncer);
    new Workload(cluster, herald.api()).awaitRings();
    return Clients.open(cluster.clientHost(), addresses, List.of(Clients.Kind.values()));
  }

  private static void assertUnbroken(Clients clients) {
    assertThat(clients.finish().values().stream().flatMap(List::stream))
        .isNotEmpty()
        .allMatch(outcome -> outcome.ending() == EchoConnections.Ending.FINISHED);
  }
}
