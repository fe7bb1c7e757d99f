package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.SecondNetwork;
import io.herald.cluster.spread.Target;
import io.herald.lab.Checkout;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests Herald with the real Cilium, on one cluster for each mode of docs/cilium.md. */
@Tag("cluster")
@LongRunning
class CiliumIT {
  private static final Manual PAGE = new Manual("docs/cilium.md");
  private static final Pattern HELM_VALUE = Pattern.compile("--set (\\S+)");

  private static TestCluster current;
  private static Set<String> hostBefore;

  private static void start(Network network) {
    SharedCluster.requirePrerequisites();
    Prerequisites.require(Cilium.isBuilt(), "run rig/real-cluster/cilium/build first");
    hostBefore = HostKernel.state();
    current = TestCluster.start(ClusterOptions.usual().withNetwork(network));
  }

  private static void stop(String name) throws IOException {
    try (var herald = current) {
      if (herald != null) {
        herald.cluster().keepLogs(Checkout.file("rig/real-cluster/target/logs/CiliumIT/" + name));
        assertThat(HostKernel.state()).as("the machine's own kernel").isEqualTo(hostBefore);
      }
    } finally {
      current = null;
    }
  }

  /** The steps that the modes have in common. */
  @TestMethodOrder(OrderAnnotation.class)
  abstract static class Mode extends TrafficFixture {
    final Cilium cilium;

    Mode(Path folder) {
      super(current, folder);
      cilium = cluster.cilium();
    }

    void installAndServe() {
      installWithTheNodeRules();
      herald.clean();
      serve();
      settle();
    }

    /** Runs the commands of a section of the page. The rig has its own way to run the chart. */
    void follow(String section) {
      for (var command : PAGE.commands(section)) {
        if (command.text().startsWith("helm ")) {
          var values = HELM_VALUE.matcher(command.text()).results().map(match -> match.group(1));
          cilium.set(values.toArray(String[]::new));
        } else if (!command.text().contains("-n kube-system rollout")) {
          terminal.succeed(command.text());
        }
      }
    }

    /** Returns the output of doctor. A blocked ring is reported only after 15 s. */
    String assertHealthy() {
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> terminal.run("bin/herald doctor --strict").succeeded());
      pause(20_000);
      FiringAlerts.check(cluster.nodes(), terminal.programs()).orThrow("evaluating the alerts");
      var doctor = command("doctor --strict");
      Figures.print("doctor", doctor);
      return doctor;
    }

    /**
     * Moves a Service's addresses, and returns the forecast and what happened to its connections.
     */
    String move(String address, Node to, OpenConnections connections) {
      var forecast = command("move " + address + " --to " + to);
      pause(1000);
      var outcomes = connections.end(Duration.ofSeconds(10));
      long broken = outcomes.stream().filter(Outcome::broken).count();
      Figures.print(
          "move " + address, "%d of %d broke; %s".formatted(broken, outcomes.size(), forecast));
      return (broken == 0 ? "none" : broken == outcomes.size() ? "all" : "some")
          + " broke: "
          + forecast;
    }

    OpenConnections open(Target.Policy policy) {
      var chosen = targets.stream().filter(target -> target.policy() == policy).toList();
      return OpenConnections.open(cluster.clientHost(), chosen, 30);
    }
  }

  @Nested
  class WithoutKubeProxy extends Mode {
    WithoutKubeProxy(@TempDir Path folder) {
      super(folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("without-kube-proxy");
    }

    @Test
    @Order(1)
    void migration_keepsEveryAddress() {
      cilium.set("l2announcements.enabled=true");
      herald.apply(
          """
          apiVersion: cilium.io/v2
          kind: CiliumLoadBalancerIPPool
          metadata: {name: lan}
          spec: {blocks: [{start: 192.168.1.210, stop: 192.168.1.220}]}
          ---
          apiVersion: cilium.io/v2alpha1
          kind: CiliumL2AnnouncementPolicy
          metadata: {name: lan}
          spec: {loadBalancerIPs: true, interfaces: [eth0]}
          """);
      herald.web("first", 3);
      var services = List.of("second", "third", "fourth");
      services.forEach(name -> herald.service(name, "first"));
      services.forEach(name -> herald.awaitPage(herald.awaitAddress(name)));
      // The gap shows whether Herald keeps the addresses, or merely assigns them in the same order.
      herald.kubectl("delete service first");
      var before = services.stream().map(herald::addresses).toList();

      try (var requests =
          cluster.client().start(ProbeSpec.tcp(before.get(0).get(0), 80).every(25).timeout(950))) {
        List.of("1. ", "2. ", "4. ").forEach(this::follow);
        Figures.timeUntil(
            "doctor passes after the migration",
            System.nanoTime(),
            Duration.ofMinutes(2),
            () -> terminal.run("bin/herald doctor --strict").succeeded());
        follow("5. ");
        var result = requests.stop();
        Figures.print(
            "the migration", "%d of %d requests failed".formatted(result.lost(), result.sent()));
      }

      assertThat(services).map(herald::addresses).isEqualTo(before);
      assertThat(services).allMatch(herald::answers);
    }

    @Test
    @Order(2)
    void healthyCluster_hasOneNote_andAnswersPing() {
      installAndServe();

      assertThat(assertHealthy()).containsOnlyOnce("Note:").contains("loadBalancer.mode=dsr");
      for (var target : targets) {
        cluster
            .clientHost()
            .namespace()
            .run("ping", "-c1", "-w5", target.address())
            .orThrow("ping " + target);
      }
    }

    @Test
    @Order(3)
    void announcingNodeIsInterrupted_noConnectionBreaks() {
      installAndServe();

      assertTakeoversWait("with Cilium", List.of(300, 1500, 4000));
    }

    @Test
    @Order(3)
    void move_cutsTheConnections_asItSays() {
      installAndServe();

      try (var connections = open(Target.Policy.Cluster)) {
        assertThat(move(CLUSTER_ADDRESS, b, connections))
            .startsWith("all broke")
            .contains("cuts the open connections");
      }
    }

    @Test
    @Order(4)
    void agentsRestartInTurn_nothingMoves() {
      installAndServe();

      // Herald cannot know whether an agent has seen a change of the last seconds before it
      // stopped.
      pause(10_000);

      assertSurvive(
          "all agents restart",
          () -> {
            for (var node : cluster.nodes()) {
              cluster.machine(node).stop(Cilium.AGENT);
              pause(20_000);
              cluster.machine(node).start(Cilium.AGENT);
              cilium.awaitHealthy(node);
            }
          });

      assertThat(announcers()).containsExactly(a);
    }

    @Test
    @Order(5)
    void agentIsDead_itsNodeGetsNoNewAddresses_andLosesThoseWhosePodsChange() {
      installAndServe();

      withoutProxy(
          Cilium.AGENT,
          () -> {
            assertThat(terminal.run("bin/herald doctor").output())
                .contains("its Cilium agent is not healthy");
            assertThat(FiringAlerts.check(cluster.nodes(), terminal.programs()).output())
                .contains("alertname=\"HeraldKubeProxyDown\"", "failed_node=\"" + a + "\"");
            var names = IntStream.range(0, 6).mapToObj(i -> "new-" + i).toList();
            names.forEach(name -> herald.service(name, "server"));
            names.forEach(name -> herald.awaitPage(herald.awaitAddress(name)));
            assertThat(names)
                .map(name -> herald.awaitAnnouncer(herald.awaitAddress(name)))
                .doesNotContain(a);
            assertAddressLeavesWhenItsPodsAreReplaced(false);
          });
      cilium.awaitHealthy(a);
    }

    /** The ordinary week relies on this. No address is involved. */
    @Test
    @Order(5)
    void ciliumItself_cutsTheConnectionsOfAPodThatLeavesItsService() throws IOException {
      installAndServe();
      herald.web("blue", 1, "externalTrafficPolicy: Cluster");
      herald.awaitPage(herald.awaitAddress("blue"));
      int port = Integer.parseInt(herald.kubectl("get service blue -o jsonpath={..nodePort}"));

      var node = b.host().addresses().ipv4();
      herald.awaitPage(node, port);

      try (var held = HeldConnections.open(cluster.clientHost(), node, port)) {
        herald.kubectl("patch service blue -p {\"spec\":{\"selector\":{\"app\":\"server\"}}}");
        pause(3000);

        assertThat(held.cut()).isEqualTo(HeldConnections.NUMBER);
      }
    }

    @Test
    @Order(7)
    void virtualMacAddress_movesWithItsAddress() {
      herald.uninstall();
      terminal.succeed("bin/install --spread");
      herald.cluster().allowVirtualMacs();
      herald.clean();
      serve();
      settle();

      workload.useVirtualMacs(targets, true);
      workload.awaitServing(targets, Set.of());
      for (var address : List.of(ADDRESS, CLUSTER_ADDRESS)) {
        command("move " + address + " --to " + b);
      }

      try (var connections = open(Target.Policy.Local)) {
        assertThat(connections.end())
            .allMatch(outcome -> outcome.greeting().node().equals(b.name()) && !outcome.broken());
      }
      workload.awaitServing(targets, Set.of());
      assertHealthy();
    }

    /** An agent reports that it is healthy before it has attached its programs. */
    @Test
    @Order(6)
    void preferredNodeReboots_itsAddressReturnsOnlyWhenItCanServe() {
      installAndServe();
      herald.kubectl("annotate service cluster herald.io/preferred-node=" + a);
      a.powerOff();
      workload.awaitServing(CLUSTER, Set.of());

      try (var requests = request(CLUSTER_ADDRESS)) {
        a.powerOn();
        await()
            .atMost(Duration.ofMinutes(3))
            .until(() -> herald.awaitAnnouncer(CLUSTER_ADDRESS) == a);
        cilium.awaitHealthy(a);
        workload.awaitHealthy(CLUSTER);
        var result = requests.stop();
        Figures.print(
            "the preferred node returns",
            "%d of %d requests failed".formatted(result.lost(), result.sent()));
        assertThat(result.lost()).as("requests lost, of 40 in each second").isLessThan(40);
      }
    }
  }

  @Nested
  class WithDsrAndMaglev extends Mode {
    WithDsrAndMaglev(@TempDir Path folder) {
      super(folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM_DSR);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("dsr");
    }

    @Test
    @Order(1)
    void pageTurnsTheModeOn_andTheClusterIsHealthy() {
      cilium.set("loadBalancer.mode=snat", "loadBalancer.algorithm=random");
      installWithTheNodeRules();

      follow("Choose Cilium's mode");
      installAndServe();

      await()
          .atMost(Duration.ofSeconds(90))
          .until(
              () ->
                  terminal
                      .run("bin/herald doctor")
                      .output()
                      .contains("is Cilium with DSR and Maglev"));
      assertThat(assertHealthy()).containsOnlyOnce("Note:");
    }

    @Test
    @Order(2)
    void move_doesWhatItSays_beforeAndAfterThePodsChange() {
      installAndServe();
      // These Services are younger than the pods, which have therefore never changed for them.
      herald.kubectl("delete service local cluster");
      workload.createServices(targets);
      settle();

      try (var connections = open(Target.Policy.Cluster)) {
        assertThat(move(CLUSTER_ADDRESS, b, connections))
            .startsWith("none broke")
            .contains("connections survive");
      }
      try (var connections = open(Target.Policy.Local)) {
        assertThat(move(ADDRESS, b, connections))
            .startsWith("all broke")
            .contains("cuts the open connections");
      }
      try (var older = open(Target.Policy.Cluster)) {
        workload.scale(6);
        pause(2000);
        try (var younger = open(Target.Policy.Cluster)) {
          assertThat(move(CLUSTER_ADDRESS, c, older))
              .startsWith("some broke")
              .contains(
                  "keeps the connections that were opened after the pods last changed, at 20",
                  "can reset older ones");
          assertThat(younger.end(RECOVERY)).noneMatch(Outcome::broken);
        }
      }
      try (var connections = open(Target.Policy.Local)) {
        assertThat(move(ADDRESS, c, connections))
            .startsWith("all broke")
            .contains("cuts the open connections");
      }
    }

    @Test
    @Order(3)
    void cordon_movesTheAddressOnlyIfItsServiceHasOnePod() {
      installAndServe();
      removeUdpPorts();
      targets = CLUSTER;

      try (var connections = open()) {
        herald.kubectl("cordon " + a);
        await().during(Duration.ofSeconds(6)).until(() -> announcers().equals(Set.of(a)));

        herald.kubectl(
            "annotate pods --field-selector=spec.nodeName="
                + c
                + " controller.kubernetes.io/pod-deletion-cost=1");
        workload.scale(1);
        await().until(() -> !announcers().contains(a));

        var pod = herald.kubectl("get pods -o jsonpath={.items[0].metadata.name}");
        assertThat(connections.end(Duration.ofSeconds(10)))
            .filteredOn(outcome -> outcome.greeting().pod().equals(pod))
            .isNotEmpty()
            .noneMatch(Outcome::broken);
      }
    }
  }

  @Nested
  class BesideKubeProxy extends Mode {
    BesideKubeProxy(@TempDir Path folder) {
      super(folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM_KUBE_PROXY);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("beside-kube-proxy");
    }

    @Test
    @Order(1)
    void healthyCluster_hasNoNote_andACordonBreaksNoConnection() {
      installAndServe();
      assertThat(assertHealthy()).doesNotContain("Cilium");
      removeUdpPorts();

      assertSurvive(
          "a cordon",
          () -> {
            herald.kubectl("cordon " + a);
            await().until(() -> !announcers().contains(a));
          });
    }

    @Test
    @Order(2)
    void drainWithWait_countsTheConnections() {
      installAndServe();
      removeUdpPorts();

      try {
        CompletableFuture<String> drain;
        try (var connections = open()) {
          drain =
              CompletableFuture.supplyAsync(
                  () -> command("drain --wait=2m " + a), task -> new Thread(task).start());
          await().until(() -> !announcers().contains(a));
          await().during(Duration.ofSeconds(5)).until(() -> !drain.isDone());
          assertThat(connections.end()).noneMatch(Outcome::broken);
        }
        assertThat(drain.join())
            .contains("announces nothing")
            .doesNotContain("may still pass", "cannot be counted");
      } finally {
        command("drain --undo " + a);
      }
    }

    @Test
    @Order(3)
    void gateway_makesRepliesPassTheFirewall() {
      terminal.succeed("bin/install --spread");
      targets = Target.ON_LAN;
      herald.clean();
      serve();

      try (var network = new SecondNetwork(workload)) {
        assertThat(network.ask(network.outside()).answered()).isEmpty();
        network.annotate(SecondNetwork.GATEWAYS);
        network.awaitServing();
      }
    }

    /** Without the permission, only the probes of the node rules show who forwards the Services. */
    @Test
    @Order(4)
    void ciliumTakesOverWhileKubeProxyStillRuns_noFirewallIsBlamed() {
      herald.clean();
      herald.uninstall();
      cilium.set("kubeProxyReplacement=true");
      installAndServe();
      assertThat(assertHealthy()).containsOnlyOnce("Note:").contains("Cilium without kube-proxy");

      herald.kubectl(
          "patch clusterrole herald-speaker --type=json -p [{\"op\":\"remove\",\"path\":\"/rules/4\"}]");
      herald.replaceSpeakers();

      assertThat(assertHealthy())
          .containsOnlyOnce("Note:")
          .contains("Cilium")
          .doesNotContain("firewall");
      settle();
      try (var connections = open(Target.Policy.Cluster)) {
        assertThat(move(CLUSTER_ADDRESS, b, connections))
            .startsWith("all broke")
            .contains("cuts the open connections");
      }
    }
  }
}
