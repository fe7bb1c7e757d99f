package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.OnePod;
import io.herald.cluster.spread.EchoConnections;
import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Checkout;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades from the last release to this version and rolls back, each with its own manifests. Both
 * versions run side by side during a rollout, while Services have clients. This class runs first,
 * on a cluster that has never had a later version.
 */
@OnCluster(installed = false)
class UpgradeIT {
  private static final Duration WRITE_DELAY = Duration.ofMillis(1200);

  private static final Duration NEW_SERVICE_LIMIT = Duration.ofSeconds(60);

  private static final List<Target> SPREAD =
      Target.ON_LAN.stream()
          .filter(target -> target.spread() && target.policy() == Policy.Local)
          .toList();

  private static final int SERVICES = 30;
  private static final String SETTINGS =
      "/api/v1/namespaces/herald-system/configmaps/herald-settings";

  /** The directories with the speakers' manifests, and with the admission policy. */
  private record Manifests(Path speakers, Path policy) {}

  private static final Manifests THIS_VERSION =
      new Manifests(Checkout.file("target/manifests"), Checkout.file("manifests"));

  private final TestCluster herald;

  UpgradeIT(TestCluster herald) {
    this.herald = herald;
  }

  /**
   * Ensures that the next class starts with speakers of this version only, whatever the test's
   * outcome.
   */
  @AfterEach
  void removeSpeakers() {
    herald.cluster().writes().repair();
    herald.api().delete(SETTINGS);
    herald.kubectl("-n herald-system delete daemonset speaker --cascade=foreground");
    herald.kubectl("-n herald-system delete secret herald-speakers --ignore-not-found");
    TestCluster.poll(
        "the rules for spreading to be removed",
        () ->
            Optional.of(herald.cluster().nodes())
                .filter(nodes -> nodes.stream().noneMatch(Workload::hasRules)));
  }

  /** Builds the image of the last release. */
  static Path earlierImage() throws IOException, InterruptedException {
    var commit = LastRelease.COMMIT;
    var known = TestProcess.of("git", "cat-file", "-e", commit).in(Checkout.file(".")).run();
    Prerequisites.require(known.exit() == 0, "the checkout does not reach back to " + commit);
    return Path.of(
        TestProcess.of(Checkout.file("rig/real-cluster/earlier-image").toString(), commit)
            .errorsToConsole()
            .timeout(Duration.ofMinutes(20))
            .run()
            .orThrow()
            .strip());
  }

  @Test
  void onePod_upgradeAndRollback_cutNoConnection_andMoveNoAddressWithUdpOrAffinity(
      @TempDir Path folder) throws Exception {
    var cluster = herald.cluster();
    var release = installRelease(folder, "overlays/node-rules");
    herald.pool("192.168.1.208/28", "'fd00:192:168:1::210/124'");
    herald.apply(OnePod.manifest(cluster.nodes()));
    var application = new OnePod(herald.api(), cluster.nodes());
    var podsNode = application.awaitNode();
    var other = application.otherThan(podsNode);
    herald.service(
        "affinity", OnePod.APP, "sessionAffinity: ClientIP", "ipFamilyPolicy: RequireDualStack");
    herald.apply(
        TestCluster.balanced("udp", OnePod.APP, "ipFamilyPolicy: RequireDualStack")
            .replace("{port: 80}", "{port: 7, protocol: UDP}"));
    var services = List.of(OnePod.PLACED, "udp", "affinity");
    var all = services.stream().flatMap(name -> application.awaitAddresses(name).stream()).toList();
    services.forEach(name -> application.pin(name, other));
    awaitOwner(all, other);
    services.forEach(name -> application.pin(name, null));
    new Workload(cluster, herald.api()).awaitRings();
    var tcp = all.subList(0, 2);
    var staying = all.subList(2, all.size());

    long begun = System.nanoTime();
    try (var clients = Clients.open(cluster.clientHost(), tcp, List.of(Clients.Kind.values()))) {
      use(THIS_VERSION, "overlays/node-rules");
      awaitOwner(tcp, podsNode);
      awaitOwner(staying, other);
      use(release, "overlays/node-rules");
      awaitOwner(staying, other);

      assertThat(clients.finish().values().stream().flatMap(List::stream))
          .allMatch(outcome -> outcome.ending() == EchoConnections.Ending.FINISHED);
    }
    staying.forEach(
        address -> assertThat(cluster.client().answers(address, begun).moves()).isZero());
  }

  @Test
  void severalAndForeignAddresses_stayThroughAnUpgrade_aRestartOfAllSpeakers_andTheWayBack(
      @TempDir Path folder) throws Exception {
    var release = installRelease(folder, "base");
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 1);
    herald.kubectl("annotate service web herald.io/addresses=3");
    var several = herald.awaitAddresses("web", 3);
    herald.apply(TenantsIT.FOREIGN.formatted("foreign", "default", "192.168.1.218"));
    herald.awaitPage("192.168.1.218");
    Runnable assertUnchanged =
        () -> {
          assertThat(herald.addresses("web")).isEqualTo(several);
          several.forEach(herald::awaitAnnouncer);
          herald.awaitAnnouncer("192.168.1.218");
        };

    try (var probe =
        herald
            .cluster()
            .client()
            .start(ProbeSpec.tcp("192.168.1.218", 80).every(50).timeout(3000))) {
      use(THIS_VERSION, "base");
      assertThat(probe.stop().lost()).isZero();
    }
    assertUnchanged.run();
    herald.apply(TenantsIT.FOREIGN.formatted("late", "default", "192.168.1.219"));
    herald.awaitEvents("late", "ForeignAddressRefused");
    herald.replaceSpeakers();
    herald.awaitSpeakers();
    assertUnchanged.run();
    var doctor =
        new Terminal(herald.cluster(), Files.createDirectory(folder.resolve("user")))
            .run("bin/herald doctor")
            .output();
    assertThat(doctor)
        .containsOnlyOnce("again: default/web")
        .containsOnlyOnce("again: default/foreign");
    assertThat(herald.page("192.168.1.219", 80)).isEmpty();

    use(release, "base");
    assertUnchanged.run();
  }

  private void awaitOwner(List<String> addresses, Node node) {
    TestCluster.poll(
        addresses + " on " + node,
        () ->
            Optional.of(herald.cluster().answerers().of(addresses).values())
                .filter(owners -> Collections.frequency(owners, node) == addresses.size()));
  }

  @Test
  void releaseWithoutTheNodeRules_isUpgraded_getsTheNodeRules_andIsRestored(@TempDir Path folder)
      throws Exception {
    var release = installRelease(folder, "base");
    var targets = Target.ON_LAN.stream().filter(target -> !target.spread()).toList();
    var workload = new Workload(herald.cluster(), herald.api());
    workload.create(targets);
    workload.awaitHealthy(targets);
    workload.awaitStandbys(targets);

    try (var connections = OpenConnections.open(herald.cluster().clientHost(), targets, 15)) {
      use(THIS_VERSION, "base");
      use(THIS_VERSION, "overlays/node-rules");
      workload.awaitRings();
      use(release, "base");
      workload.awaitHealthy(targets);

      assertThat(connections.end()).noneMatch(OpenConnections.Outcome::broken);
    } finally {
      // A speaker without NET_ADMIN cannot delete the rules, which only expire.
      var remove = "nft list tables | grep ' herald-' | sed 's/^/delete /' | nft -f -";
      herald.cluster().nodes().forEach(node -> node.namespace().run("sh", "-c", remove));
    }
  }

  @Test
  @Tag("gate")
  void lastRelease_isUpgradedAndRestored_withoutLosingARequest(@TempDir Path folder)
      throws Exception {
    var release = installRelease(folder, "overlays/spread");
    var workload = new Workload(herald.cluster(), herald.api());
    workload.create(SPREAD);
    herald.kubectl("annotate service local-spread herald.io/virtual-mac=true");
    // The other Services must not take the addresses that this one requests.
    var spreadAddress = herald.awaitAddresses("local-spread", 2).get(0);
    herald.apply(
        IntStream.range(0, SERVICES)
            .mapToObj(i -> TestCluster.balanced("s" + i, "server"))
            .collect(Collectors.joining("---\n")));
    herald.service("web", "server");
    workload.awaitHealthy(SPREAD);
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.awaitStandbys(address);
    var before = addresses();
    // A spread address leaves a node while its speaker is replaced, which no client notices.
    var notSpread =
        IntStream.range(0, SERVICES).mapToObj(i -> herald.awaitAddress("s" + i)).toList();
    var owners = herald.cluster().answerers().await(notSpread, TestCluster.WAIT_TIMEOUT);

    for (var manifests : List.of(THIS_VERSION, release)) {
      try (var connections = OpenConnections.open(herald.cluster().clientHost(), SPREAD, 15)) {
        var client = herald.cluster().client();
        var probe = client.start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
        var spreadProbe = client.start(ProbeSpec.tcp(spreadAddress, 80).every(50).timeout(3000));
        long begun = System.nanoTime();
        use(manifests, "overlays/spread");
        // This Service is created after all speakers have been upgraded.
        herald.service("later", "server");
        herald.awaitAnnouncer(herald.awaitAddress("later"));
        workload.awaitHealthy(SPREAD);

        for (var result : List.of(probe.stop(), spreadProbe.stop())) {
          assertThat(result.answered()).as("to %s", manifests).isPositive();
          assertThat(result.lost()).as("to %s: %s", manifests, result).isZero();
        }
        assertThat(connections.end())
            .as("to %s", manifests)
            .noneMatch(OpenConnections.Outcome::broken);
        // The other speakers answer for the one that is being replaced.
        var answers = client.answers(address, begun);
        assertThat(answers.moves()).as("to %s: %s", manifests, answers).isZero();
      }
      herald.kubectl("delete service later");
      assertThat(addresses()).as("to %s", manifests).isEqualTo(before);
      herald.cluster().answerers().await(before.values(), TestCluster.WAIT_TIMEOUT);
      assertThat(herald.cluster().answerers().await(notSpread, TestCluster.WAIT_TIMEOUT))
          .as("to %s", manifests)
          .isEqualTo(owners);
    }
  }

  @Test
  void slowWrites_rollingUpgrade_andBack_keepTheServicesAnswering(@TempDir Path folder)
      throws Exception {
    var release = installRelease(folder, "base");
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 3);
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.awaitStandbys(address);
    var softly = new SoftAssertions();
    herald.cluster().writes().delay(WRITE_DELAY);

    rollOut("the update", THIS_VERSION, address, softly);
    long begun = System.nanoTime();
    herald.service("updated", "web");
    var what = "writes are slow, after the update a new Service answers";
    softly
        .assertThat(
            Figures.timeUntil(what, begun, NEW_SERVICE_LIMIT, () -> herald.answers("updated")))
        .as(what)
        .isTrue();
    var before = addresses();
    rollOut("the rollback", release, address, softly);

    herald.cluster().writes().endDelay();
    herald.service("rolled-back", "web");
    herald.awaitPage(herald.awaitAddress("rolled-back"));
    softly.assertThat(addresses()).containsAllEntriesOf(before);
    softly.assertThat(addresses().values()).doesNotHaveDuplicates();
    softly.assertAll();
  }

  private void rollOut(String name, Manifests manifests, String address, SoftAssertions softly) {
    var requests = ProbeSpec.tcp(address, 80).every(25).timeout(3000);
    try (var probe = herald.cluster().client().start(requests)) {
      long begun = System.nanoTime();
      use(manifests, "base");
      var took = Figures.seconds(Duration.ofNanos(System.nanoTime() - begun));
      var result = probe.stop();
      Figures.print(
          "writes are slow, " + name,
          "%s, %d of %d requests lost".formatted(took, result.lost(), result.sent()));
      softly.assertThat(result.answered()).as("answers during %s", name).isPositive();
      softly.assertThat(result.lost()).as("lost during %s: %s", name, result).isZero();
    }
    // The client's neighbor cache would hide that no node announces the address any more.
    softly
        .assertThatCode(() -> herald.awaitAnnouncer(address))
        .as("an announcer after %s", name)
        .doesNotThrowAnyException();
    softly.assertThat(herald.addresses("web")).as("after %s", name).containsExactly(address);
  }

  /** Installs the release's own manifests, changed only to name the image that this test built. */
  private Manifests installRelease(Path folder, String variant)
      throws IOException, InterruptedException {
    herald.cluster().load(earlierImage());
    TestProcess.of(
            "bash",
            "-o",
            "pipefail",
            "-c",
            "git archive $0 manifests | tar -x -C \"$1\"",
            LastRelease.COMMIT,
            folder.toString())
        .in(Checkout.file("."))
        .run()
        .orThrow();
    var manifests = folder.resolve("manifests");
    var daemonSet = manifests.resolve("base/daemonset.yaml");
    var text = Files.readString(daemonSet);
    var image = "image: herald:" + LastRelease.VERSION;
    assertThat(text).contains(image);
    Files.writeString(daemonSet, text.replace(image, "image: " + LastRelease.IMAGE));
    var release = new Manifests(manifests, manifests);
    apply(release, variant);
    return release;
  }

  private void use(Manifests manifests, String variant) {
    herald.cluster().skipUpdateTrials();
    apply(manifests, variant);
  }

  /** The admission policy comes before the permission that it restricts. */
  private void apply(Manifests manifests, String variant) {
    var speakers = manifests.speakers().resolve(variant).toString();
    if (manifests.equals(THIS_VERSION)) {
      herald.applyManifests(speakers);
    } else {
      herald.kubectl("apply -k " + speakers);
    }
    herald.kubectl("apply -k " + manifests.policy().resolve("dead-endpoints/policy"));
    herald.kubectl("apply -k " + manifests.policy().resolve("dead-endpoints/right"));
    // Three speakers start one after the other, which takes minutes on a busy machine.
    herald.kubectl("-n herald-system rollout status daemonset/speaker --timeout=360s");
  }

  private Map<String, String> addresses() {
    var all = new TreeMap<String, String>();
    for (var service : herald.api().list("/api/v1/namespaces/default/services")) {
      var addresses = TestCluster.addresses(service);
      if (!addresses.isEmpty()) {
        all.put(service.path("metadata").path("name").asText(), addresses.get(0));
      }
    }
    return all;
  }
}
