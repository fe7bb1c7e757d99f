package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.HostNames;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what clients notice when an address moves away from a healthy node, and what Herald
 * predicts. The order groups the tests by the installation that they need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MovesIT extends TrafficFixture {
  MovesIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  @Order(0)
  @Tag("gate")
  void announcingNodeIsDrainedAndPoweredOff_noTransferBreaks() {
    installAsTheReadmeSays();
    removeUdpPorts();
    settle();
    OpenConnections later;
    try (var earlier = open()) {
      herald.kubectl(
          "drain "
              + a
              + " --ignore-daemonsets --skip-wait-for-delete-timeout=1 --pod-selector=app=server");
      awaitNothingOn(a);
      later = open();
      assertThat(earlier.end(RECOVERY)).noneMatch(Outcome::broken);
    }
    try (later) {
      assertThat(herald.kubectl("get events --field-selector=reason=NodeCordoned"))
          .contains(a + ", which is cordoned");
      assertThat(command("explain cluster")).contains(a + ", which is cordoned");
      a.powerOff();
      pause(1000);
      assertThat(later.end(RECOVERY)).noneMatch(Outcome::broken);
    }
  }

  @Test
  @Order(0)
  void cordon_movesOnlyWhatKeepsItsConnections_andUncordoningMovesNothing() {
    installAsTheReadmeSays();
    assertCordonMovesNothing("a cordon with a UDP port");
    removeUdpPorts();
    herald.kubectl("annotate service --all herald.io/preferred-node=" + a);
    assertCordonMovesNothing("a cordon of the preferred node");
    herald.kubectl("annotate service --all herald.io/preferred-node-");
    assertSurvive(
        "all nodes are cordoned and uncordoned",
        () -> {
          herald.kubectl("cordon %s %s %s".formatted(b, c, a));
          pause(3000);
          herald.kubectl("uncordon %s %s".formatted(b, c));
          assertStaysOn(a);
          herald.kubectl("uncordon " + a);
        });

    onSwitch(DROP_PASSED);
    await()
        .untilAsserted(
            () -> assertThat(command("doctor")).contains("NodeRulesBlocked", "fq_codel"));
    assertCordonMovesNothing("a cordon while the switch drops passed packets");
  }

  /** Under policy Local, the node in the middle of the ring has no pod that could send a reset. */
  @Test
  @Order(1)
  void firewallDropsPassedPackets_butNotTheProbes_connectionsAreResetInsteadOfHanging() {
    installAsTheReadmeSays();
    settle();
    cluster.nodes().forEach(MovesIT::dropOutputToEchoPort);
    assertReset(
        "all nodes drop their output to the port", a, () -> workload.announceFrom(b, targets));
    assertThat(command("doctor"))
        .contains("NodeRulesBlocked", "its firewall has dropped packets for");
    repair();

    settle();
    herald.kubectl("drain " + c + " --ignore-daemonsets --pod-selector=app=server");
    dropOutputToEchoPort(c);
    assertReset(
        "a node without a pod drops its output to the port",
        a,
        () -> workload.announceFrom(b, targets));
  }

  @Test
  @Order(1)
  void nodeInTheMiddleOfTheRing_losesItsRules_noConnectionBreaks() {
    installAsTheReadmeSays();
    settle();
    try (var connections = open()) {
      workload.announceFrom(b, targets);
      c.namespace().run("nft", "flush ruleset").orThrow("nft");
      await().until(() -> Workload.hasRules(c));
      assertThat(connections.end(RECOVERY))
          .filteredOn(outcome -> !outcome.greeting().dependsOn(c))
          .isNotEmpty()
          .noneMatch(Outcome::broken);
    } finally {
      cluster.machine(c).restart(Machine.KUBE_PROXY);
    }
  }

  @Test
  @Order(3)
  void repeatedMoves_aRollout_andATakeoverWithoutTheApiServer_breakNoConnection() {
    installAsTheReadmeSays();
    assertSurvive(
        "move, drain, rebalance, a rollout and a takeover without the API server",
        () -> {
          assertThat(command("move " + ADDRESS + " --to " + b)).contains("connections survive");
          try (var younger = open()) {
            assertThat(command("drain " + b)).contains("connections survive");
            command("drain --undo " + b);
            workload.announceFrom(c, targets);
            assertThat(command("rebalance")).contains("survive").doesNotContain("cut");
            workload.announceFrom(c, targets);
            herald.kubectl("-n herald-system rollout restart daemonset/speaker");
            herald.awaitSpeakers();
            workload.awaitRings();
            workload.awaitStandbys(targets);
            setUdpSessions(false);
            var api = cluster.lan().host(HostNames.API);
            api.isolate();
            try {
              silence(c, 1500);
              assertThat(younger.end(RECOVERY)).noneMatch(Outcome::broken);
              assertThat(herald.awaitAnnouncer(ADDRESS)).isNotSameAs(c);
            } finally {
              api.join();
            }
          }
        });
  }

  @Test
  @Order(4)
  void drainWithWait_movesFirst_andEndsWithTheLastConnection() {
    installAsTheReadmeSays();
    removeUdpPorts();
    // Connections that earlier tests have broken would still count.
    a.namespace().run("conntrack", "-D", "-p", "tcp", "--dport", "7");
    settle();
    try {
      CompletableFuture<String> drain;
      try (var connections = open()) {
        drain =
            CompletableFuture.supplyAsync(
                () -> command("drain --wait=2m " + a), task -> new Thread(task).start());
        await().until(() -> herald.awaitAnnouncer(ADDRESS) != a);
        await().during(Duration.ofSeconds(5)).until(() -> !drain.isDone());
        assertThat(connections.end()).noneMatch(Outcome::broken);
      }
      assertThat(drain.join()).contains("announces nothing").doesNotContain("may still pass");
    } finally {
      command("drain --undo " + a);
    }
  }

  @Test
  @Order(5)
  void strayPackets_goAroundOnce_andAFloodIsNotMultiplied() {
    installAsTheReadmeSays();
    settle();
    onSwitch("iifname \"k8s-*\" ip daddr " + ADDRESS + " tcp dport 81 counter");

    sendStrays(100, 0);
    assertThat(framesBetweenNodes()).isEqualTo(300);

    sendStrays(200_000, 0);
    assertThat(framesBetweenNodes()).isLessThan(200_000);
    workload.awaitServing(targets, Set.of());
  }

  /** The kernel reassembles each of these packets, as a network card merges segments. */
  @Test
  @Order(5)
  void floodOfFewButLargePackets_isNotMultiplied() {
    installAsTheReadmeSays();
    settle();
    onSwitch("iifname \"k8s-*\" ip daddr " + ADDRESS + " tcp dport 81 counter");

    sendStrays(2000, 60_000);

    assertThat(framesBetweenNodes())
        .as("three for each packet without a limit")
        .isBetween(300L, 4000L);
  }

  @Test
  @Order(7)
  void switchDropsPassedPackets_connectionsAreResetInsteadOfHanging() {
    installAsTheReadmeSays();
    settle();
    assertReset(
        "the switch drops passed packets",
        a,
        () -> {
          workload.announceFrom(b, targets);
          onSwitch(DROP_PASSED);
        });
    assertThat(command("move " + ADDRESS + " --to " + c)).contains("cuts the open connections");
  }

  /** Switches that learn IP addresses from data packets need this. */
  @Test
  @Order(8)
  void timeoutOfZero_aMoveResetsTheConnections() {
    installAsTheReadmeSays();
    set("HERALD_NODE_RULES_SILENT_NODE_TIMEOUT=0s");
    await().until(() -> cluster.nodes().stream().noneMatch(Workload::hasRules));
    settle();
    assertReset(
        "the address moves with a timeout of 0 s", a, () -> workload.announceFrom(b, targets));
  }

  @Test
  @Order(10)
  void turningTheRulesOff_removesThemAtOnce_andACordonThenMovesNothing() {
    installAsTheReadmeSays();

    terminal.succeed("bin/install --no-node-rules");

    assertThat(cluster.nodes())
        .allSatisfy(
            node ->
                assertThat(node.namespace().run("nft", "list tables").orThrow("nft"))
                    .doesNotContain("herald"));
    assertThat(command("doctor")).contains("the node rules are off");
    removeUdpPorts();
    assertCordonMovesNothing("a cordon without the node rules");
  }

  @Test
  @Order(0)
  void cordon_leavesClientsWithAffinityOnTheirPods_andSaysWhy() {
    installAsTheReadmeSays();
    removeUdpPorts();
    herald.kubectl("patch service cluster -p {\"spec\":{\"sessionAffinity\":\"ClientIP\"}}");
    try (var clients = new ManyClients(cluster.clientHost(), 20)) {
      settle();
      var before =
          await()
              .until(
                  () -> clients.pages(CLUSTER_ADDRESS),
                  pages -> pages.equals(clients.pages(CLUSTER_ADDRESS)));

      herald.kubectl("cordon " + a);
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          herald.kubectl("get events --field-selector=reason=StaysOnCordonedNode"))
                      .contains(CLUSTER_ADDRESS, "session affinity"));

      assertThat(clients.pages(CLUSTER_ADDRESS)).isEqualTo(before);
      assertThat(herald.awaitAnnouncer(CLUSTER_ADDRESS)).isSameAs(a);
      assertThat(command("status")).contains(a + " is cordoned, and still announces");
      assertThat(command("explain cluster")).contains("session affinity may get another pod");
    } finally {
      herald.kubectl("patch service cluster -p {\"spec\":{\"sessionAffinity\":\"None\"}}");
    }
  }

  @Test
  @Order(4)
  void drainWithWait_leavesUdpFlowsAloneDuringTheWait() {
    installAsTheReadmeSays();
    settle();
    try (var players = new ManyClients(cluster.clientHost(), 10)) {
      var before = players.udpGreetings(ADDRESS);
      var drain =
          CompletableFuture.supplyAsync(
              () -> command("drain --wait=20s " + a), task -> new Thread(task).start());
      await()
          .until(
              () ->
                  players.udpGreetings(ADDRESS).equals(before)
                      && herald
                          .kubectl("get node " + a + " --show-labels")
                          .contains("herald.io/retiring"));

      await()
          .during(Duration.ofSeconds(12))
          .atMost(Duration.ofSeconds(16))
          .until(() -> players.udpGreetings(ADDRESS).equals(before));
      assertThat(drain.join()).contains("UDP flows may reach another pod", "announces nothing");
    } finally {
      command("drain --undo " + a);
    }
  }

  /** Calico's eBPF data plane does this on a host endpoint, whatever the policy allows. */
  @Test
  @Order(7)
  void nodeDropsTcpPacketsWithoutSyn_theForecastSaysSo_andNoConnectionHangs() {
    installAsTheReadmeSays();
    settle();
    b.namespace()
        .run(
            "nft",
            "add table inet test; add chain inet test out { type filter hook postrouting priority 0; };"
                + " add rule inet test out ip daddr 192.168.1.208/28 tcp flags & syn == 0 drop;"
                + " add rule inet test out ip6 daddr fd00:192:168:1::210/124 tcp flags & syn == 0 drop")
        .orThrow("nft");
    await().untilAsserted(() -> assertThat(command("doctor")).contains("NodeRulesBlocked"));

    assertReset(
        "the new owner drops TCP packets without SYN",
        a,
        () -> {
          assertThat(command("move " + ADDRESS + " --to " + b))
              .contains("cuts the open connections");
          workload.announceFrom(b, targets);
        });
  }

  @Test
  @Order(1)
  void kubeProxyIsDead_anAddressLeavesWhenItsPodsAreReplaced() {
    installAsTheReadmeSays();
    removeUdpPorts();
    settle();

    withoutProxy(Machine.KUBE_PROXY, () -> assertAddressLeavesWhenItsPodsAreReplaced(true));
  }

  @Test
  @Order(9)
  void withoutRules_kubeProxyRestartsSlowlyWhileAPodIsAdded_noConnectionBreaks() {
    herald.installAnew();
    serve();

    assertSurvive(
        "kube-proxy is stopped for 40 s while a pod is added",
        () -> {
          withoutProxy(Machine.KUBE_PROXY, this::addPodAndWait);
          assertStaysOn(a);
        });
  }

  private void addPodAndWait() {
    long begun = System.nanoTime();
    workload.scale(cluster.nodes().size() + 1);
    await()
        .untilAsserted(
            () ->
                assertThat(command("explain cluster"))
                    .containsIgnoringWhitespaces("stays on " + a + ", whose kube-proxy"));
    Sleep.until(begun + Duration.ofSeconds(40).toNanos());
  }

  /** {@link CiliumIT} shows that the real Cilium beside kube-proxy gives the same result. */
  @Test
  @Order(1)
  void ciliumBesideKubeProxy_aCordonMovesTheAddresses_withoutASetting() {
    installAsTheReadmeSays();
    removeUdpPorts();

    withInterface(
        "cilium_host",
        () -> {
          await()
              .until(
                  () ->
                      cluster.nodes().stream()
                          .allMatch(
                              node ->
                                  SpeakerExpectations.ask(node, "/state")
                                          .split("cilium-and-kube-proxy", -1)
                                          .length
                                      > 3));
          assertSurvive(
              "a cordon with Cilium beside kube-proxy",
              () -> {
                herald.kubectl("cordon " + a);
                awaitNothingOn(a);
              });
        });
  }

  @Test
  @Order(7)
  void calicosEbpfDataPlane_doctorNamesItsLimits_andNothingIsCounted() {
    installAsTheReadmeSays();
    removeUdpPorts();

    withInterface(
        "bpfin.cali",
        () -> {
          await()
              .untilAsserted(
                  () ->
                      assertThat(command("doctor"))
                          .contains("Calico's eBPF", "are off: Skipping dead and silent pods"));
          try {
            assertThat(command("drain --wait=3s " + b)).contains("cannot be counted");
          } finally {
            command("drain --undo " + b);
          }
        });
  }

  @Test
  @Order(1)
  void clientReusesThePortOfAClosedConnectionOnAnotherNode_itsConnectionSurvivesAMoveBack()
      throws IOException {
    installAsTheReadmeSays();
    settle();
    for (var target : targets) {
      try (var closed = connectFromFixedPort(target, Target.WEB_PORT)) {
        assertThat(page(closed)).contains("200 OK");
      }
    }
    workload.announceFrom(b, targets);
    var held = targets.stream().map(each -> connectFromFixedPort(each, Target.WEB_PORT)).toList();
    try {
      workload.announceFrom(a, targets);

      for (var socket : held) {
        long begun = System.nanoTime();
        assertThat(page(socket)).contains("200 OK");
        Figures.print(
            "a client reuses its port",
            "answered after " + Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
      }
    } finally {
      for (var socket : held) {
        socket.close();
      }
    }
  }

  private static String page(Socket socket) throws IOException {
    socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }

  private void assertCordonMovesNothing(String what) {
    assertSurvive(
        what,
        () -> {
          herald.kubectl("cordon " + a);
          assertStaysOn(a);
          herald.kubectl("uncordon " + a);
        });
  }

  private void assertStaysOn(Node node) {
    await().during(Duration.ofSeconds(3)).until(() -> announcers().equals(Set.of(node)));
  }

  private void awaitNothingOn(Node node) {
    await().until(() -> !announcers().contains(node));
  }

  private static void dropOutputToEchoPort(Node node) {
    node.namespace()
        .run(
            "nft",
            "add table inet test; add chain inet test out { type filter hook output priority 0; }; add rule inet test out tcp dport 7 drop")
        .orThrow("nft");
  }

  private long framesBetweenNodes() {
    var listing = cluster.lan().namespace().run("nft", "list table bridge test").orThrow("nft");
    return Long.parseLong(listing.replaceAll("(?s).*packets (\\d+).*", "$1"));
  }

  /**
   * Sends TCP resets that belong to no connection. Large ones are paced, so that no queue
   * overflows.
   */
  /** The sender has priority, because a busy machine could slow a flood down to the limit. */
  private void sendStrays(int count, int payload) {
    var script =
        "socket(S, AF_INET, SOCK_RAW, 6) or die; $payload = 'x' x %d; $to = sockaddr_in(0, inet_aton('%s'));"
            + " for (1..%d) { send(S, pack('nnNNnnN', 999, 81, 1, 0, 0x5004, 0, 0) . $payload, 0, $to); select(undef, undef, undef, 0.001) if $payload }";
    cluster
        .clientHost()
        .namespace()
        .run(
            "nice",
            "-n",
            "-20",
            "perl",
            "-MSocket",
            "-e",
            script.formatted(payload, ADDRESS, count))
        .orThrow("perl");
  }
}
