package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.RawClient;
import io.herald.cluster.spread.SecondNetwork;
import io.herald.cluster.spread.Target;
import io.herald.lab.Checkout;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import io.herald.packets.frame.TcpSegment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
import org.junit.jupiter.api.RepeatedTest;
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

  /** The tests of the modes in which Cilium replaces kube-proxy, and the eBPF program runs. */
  abstract static class WithTheProgram extends Mode {
    /** The limit for a reset. TCP retransmits after 6.2 s, and then only after 12.6 s. */
    private static final Duration RESET_LIMIT = Duration.ofSeconds(10);

    WithTheProgram(Path folder) {
      super(folder);
    }

    @Override
    void installAndServe() {
      // A node that has just booted starts no pod until its agent has compiled its programs.
      cluster.nodes().forEach(cilium::awaitHealthy);
      super.installAndServe();
      workload.awaitRings();
    }

    @Test
    @Order(2)
    void healthyCluster_hasOneNote_andPingAnswersAsSoonAsTheService() {
      installAndServe();
      for (int i = 0; i < 5; i++) {
        herald.service("new-" + i, "server");
        var address = herald.awaitAddress("new-" + i);
        herald.awaitPage(address);
        ping(address);
      }
      targets.forEach(target -> ping(target.address()));
      assertThat(assertHealthy()).containsOnlyOnce("Note:");
    }

    private void ping(String address) {
      cluster
          .clientHost()
          .namespace()
          .run("ping", "-c1", "-w1", address)
          .orThrow("ping " + address);
    }

    @Test
    @Order(3)
    void announcingNodeIsSilent_newConnectionsAreServed_andNoneBreaks() {
      installAndServe();
      for (int millis : List.of(300, 1500, 4000)) {
        var what = "the announcing node is silent for " + millis + " ms";
        assertSurvive(
            what,
            () -> {
              try (var local = request(ADDRESS);
                  var anyNode = request(CLUSTER_ADDRESS)) {
                pause(500);
                silence(a, millis);
                pause(1000);
                for (var result : List.of(local.stop(), anyNode.stop())) {
                  Figures.print(
                      what,
                      "no request was served for %.0f ms".formatted(result.longestGapMillis()));
                  assertThat(result.longestGapMillis()).as(what).isLessThan(1000);
                }
              }
            });
      }
    }

    @Test
    @Order(3)
    void plannedMoves_breakNoConnection_evenAfterThePodsHaveChanged() {
      installAndServe();
      removeUdpPorts();
      assertSurvive("a move", () -> moveAllTo(b));
      assertSurvive(
          "a cordon and a drain after the pods have changed",
          () -> {
            workload.scale(6);
            herald.kubectl("cordon " + a);
            await().until(() -> !announcers().contains(a));
            var next = herald.awaitAnnouncer(CLUSTER_ADDRESS);
            try {
              assertThat(command("drain --wait=10s " + next)).contains("cannot be counted");
            } finally {
              command("drain --undo " + next);
              herald.kubectl("uncordon " + a);
            }
          });
      assertSurvive(
          "a move after the pods have changed",
          () -> {
            workload.scale(9);
            moveAllTo(c);
          });
      workload.scale(3);
    }

    private void moveAllTo(Node node) {
      for (var address : List.of(ADDRESS, CLUSTER_ADDRESS)) {
        assertThat(command("move " + address + " --to " + node)).contains("connections survive");
      }
    }

    @Test
    @Order(4)
    void speakersAndAgentsRestart_movedConnectionsSurvive() {
      installAndServe();
      assertSurvive(
          "the speakers are updated and the agents restart, after a move",
          () -> {
            moveAllTo(b);
            herald.replaceSpeakers();
            for (var node : cluster.nodes()) {
              cluster.machine(node).stop(Cilium.AGENT);
              pause(3000);
              cluster.machine(node).start(Cilium.AGENT);
              cilium.awaitHealthy(node);
            }
            workload.awaitRings();
            workload.announceFrom(c, targets);
          });
    }

    /** The flood overflows the tables of recent connections. It goes to unused ports. */
    @Test
    @Order(4)
    void floodOfSyns_theAnnouncingNodesConnectionsContinue() {
      installAndServe();
      assertSurvive(
          "a flood of SYNs, and then a move",
          () -> {
            try (var client = new RawClient(cluster.clientHost(), a)) {
              for (int i = 0; i < 200_000; i++) {
                var target = targets.get(i % targets.size());
                client.send(
                    client.frame(1 + i % 19_999, target, 1000 + i / 19_999, TcpSegment.SYN));
              }
            }
            moveAllTo(b);
          });
    }

    @Test
    @Order(4)
    void clientReusesThePortOfAConnectionThatNeverClosed_itsConnectionSurvivesAMoveBack()
        throws IOException {
      installAndServe();
      onSwitch("tcp sport 20000-20003 tcp flags & (fin | rst) != 0 drop");
      for (var target : targets) {
        try (var abandoned = connectFromFixedPort(target, Target.ECHO_PORT)) {
          assertEchoes(abandoned);
          abandoned.setSoLinger(true, 0);
        }
      }
      cluster.lan().namespace().run("nft", "delete table bridge test").orThrow("nft");
      moveAllTo(b);
      // Linux's initial sequence number for a port needs 4.3 s to leave the program's window.
      pause(4500);
      var held = new ArrayList<Socket>();
      try {
        for (var target : targets) {
          held.add(connectFromFixedPort(target, Target.ECHO_PORT));
        }
        moveAllTo(a);
        for (var socket : held) {
          assertEchoes(socket);
        }
      } finally {
        for (var socket : held) {
          socket.close();
        }
      }
    }

    /** Reads the server's greeting, and the echo of a byte. */
    private static void assertEchoes(Socket socket) throws IOException {
      var replies =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      assertThat(replies.readLine()).isNotEmpty();
      socket.getOutputStream().write('?');
      assertThat(replies.read()).isEqualTo('?');
    }

    @RepeatedTest(3)
    @Order(6)
    void announcingNodeLosesPower_everyConnectionContinuesOrIsReset() {
      installAndServe();
      try (var connections = open();
          var requests = request(CLUSTER_ADDRESS)) {
        pause(1000);
        a.powerOff();
        pause(1000);
        var outcomes =
            connections.end(RESET_LIMIT.minusSeconds(1)).stream()
                .filter(
                    outcome ->
                        !outcome.greeting().node().equals(a.name())
                            || outcome.target().policy() == Target.Policy.Local)
                .toList();
        var hanging =
            outcomes.stream()
                .filter(outcome -> outcome.broken() && outcome.resetAt().isEmpty())
                .toList();
        int lost = requests.stop().lost();
        Figures.print(
            "the announcing node loses power",
            "%d requests failed; of %d connections, %d continued and %d hung"
                .formatted(
                    lost,
                    outcomes.size(),
                    outcomes.stream().filter(each -> !each.broken()).count(),
                    hanging.size()));
        assertThat(hanging).isEmpty();
        assertThat(lost).as("requests lost, of 40 in each second").isLessThanOrEqualTo(30);
      }
    }

    @Test
    @Order(4)
    void programIsRemovedAndInstalled_underOpenConnections_noneBreaks() throws IOException {
      installAndServe();
      try (var learned = open()) {
        terminal.succeed("bin/install --no-node-rules");
        assertThat(cluster.nodes()).noneMatch(this::hasProgram);
        assertThat(announcers()).containsExactly(a);
        assertThat(learned.end()).noneMatch(Outcome::broken);
      }
      assertTakeoversWait("without the program", List.of(1500));
      var echo = new InetSocketAddress(ADDRESS, Target.ECHO_PORT);
      try (var busy = open();
          var idle =
              cluster
                  .clientHost()
                  .namespace()
                  .call(() -> new Socket(echo.getAddress(), echo.getPort()))) {
        idle.setSoTimeout((int) RESET_LIMIT.toMillis());
        var replies =
            new BufferedReader(
                new InputStreamReader(idle.getInputStream(), StandardCharsets.US_ASCII));
        assertThat(replies.readLine()).contains(a.name());
        terminal.succeed("bin/install --node-rules");
        workload.awaitRings();
        assertThat(cluster.nodes()).allMatch(this::hasProgram);
        idle.getOutputStream().write('?');
        assertThat(replies.read()).as("the echo on a connection that was idle").isEqualTo('?');
        moveAllTo(b);
        assertThat(busy.end()).noneMatch(Outcome::broken);
      }
      herald.uninstall();
      await().until(() -> cluster.nodes().stream().noneMatch(this::hasProgram));
    }
  }

  @Nested
  class WithoutKubeProxy extends WithTheProgram {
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
            assertAddressLeavesWhenItsPodsAreReplaced(true);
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
  class WithDsrAndMaglev extends WithTheProgram {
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

    @Test
    @Order(4)
    void ciliumTakesOverWhileKubeProxyStillRuns_theProgramKeepsTheConnections() {
      herald.clean();
      herald.uninstall();
      cilium.set("kubeProxyReplacement=true");
      installAndServe();
      workload.awaitRings();
      assertThat(assertHealthy())
          .containsOnlyOnce("Note:")
          .contains("Cilium")
          .doesNotContain("firewall");
      settle();
      try (var connections = open(Target.Policy.Cluster)) {
        assertThat(move(CLUSTER_ADDRESS, b, connections))
            .startsWith("none broke")
            .contains("connections survive");
      }
    }
  }
}
