package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.HostNames;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what open connections notice when a node is interrupted or an address moves, with both IP
 * families and both traffic policies. The order groups the tests by the installation that they
 * need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InterruptionsIT {

  private static final List<Target> ORDINARY =
      Target.ON_LAN.stream().filter(target -> !target.spread()).toList();
  private static final String ADDRESS = ORDINARY.get(0).address();

  /** TCP doubles its wait after each retransmission, so it notices the end of an outage late. */
  private static final Duration RECOVERY = Duration.ofSeconds(40);

  /**
   * On a busy machine, a reset can miss the retransmission after 6.4 s. The next comes after 13 s.
   */
  private static final Duration RESET_LIMIT = Duration.ofSeconds(16);

  /** A dead node's pods are given 20 s, and the next retransmission comes after 26 s. */
  private static final Duration DEAD_POD_LIMIT = Duration.ofSeconds(30);

  /** A node sends to a Service only from its own address, unless it passes a packet on. */
  private static final String DROP_PASSED =
      """
      iifname "k8s-*" ip daddr 192.168.1.208/28 ip saddr != 192.168.0.8/29 drop
      iifname "k8s-*" ip6 daddr fd00:192:168:1::210/124 ip6 saddr != fd00:192:168:1::10/124 meta l4proto { tcp, udp } drop\
      """;

  private final TestCluster herald;
  private final RealCluster cluster;
  private final Workload workload;
  private final Terminal terminal;
  private final Node a;
  private final Node b;
  private final Node c;
  private List<Target> targets = ORDINARY;

  InterruptionsIT(TestCluster herald, @TempDir Path folder) {
    this.herald = herald;
    cluster = herald.cluster();
    workload = new Workload(cluster, herald.api());
    terminal = new Terminal(cluster, folder).onClient();
    a = cluster.nodes().get(0);
    b = cluster.nodes().get(1);
    c = cluster.nodes().get(2);
  }

  @AfterEach
  void repair() {
    cluster.lan().namespace().run("nft", "delete table bridge test");
    for (var node : cluster.nodes()) {
      if (!node.host().powered()) {
        node.powerOn();
      }
      setPorts("up", node);
      node.namespace().run("nft", "delete table inet test");
    }
    herald.kubectl("delete endpointslice cluster --ignore-not-found");
    herald.kubectl("uncordon " + String.join(" ", workload.nodeNames()));
    if (!herald
        .kubectl("-n herald-system delete configmap herald-settings --ignore-not-found")
        .isBlank()) {
      herald.replaceSpeakers();
    }
  }

  @Test
  @Order(1)
  @Tag("gate")
  void announcingNodeIsInterrupted_noConnectionBreaks() {
    installAsTheReadmeSays();
    for (int millis : List.of(400, 1500, 3500)) {
      assertSurvive(
          "the announcing node is silent for " + millis + " ms", () -> silence(a, millis));
    }
    assertSurvive("the announcing node loses its carrier for 3 s", () -> unplug(a, 3000));
    assertThat(herald.awaitAnnouncer(ADDRESS)).isNotSameAs(a);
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
    cluster.nodes().forEach(InterruptionsIT::dropOutputToEchoPort);
    assertReset(
        "all nodes drop their output to the port", a, () -> workload.announceFrom(b, targets));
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
  @Order(2)
  void anotherNodeIsSilentForLessThanTheWait_orOnlyWithTheSwitch_noConnectionBreaks() {
    installAsTheReadmeSays();
    assertSurvive(
        "another node is silent for 12 s, twice",
        () -> {
          silence(c, 12_000);
          pause(2000);
          silence(c, 12_000);
        });
    assertSurvive(
        "the switch restarts for 40 s, just after a node was declared dead",
        () -> {
          setPorts("down", c);
          pause(3000);
          setPorts("down", a, b);
          pause(40_000);
          setPorts("up", a, b, c);
        });
  }

  /**
   * The slice of one Service names a pod of a live node as if it were on the silent node, and
   * corrects that during the wait, as when a new pod gets a dead pod's address.
   */
  @Test
  @Order(2)
  void anotherNodeIsSilentForLong_connectionsToALastPodOrAReusedAddressSurvive() {
    installAsTheReadmeSays();
    targets =
        ORDINARY.stream()
            .filter(target -> target.policy() == Target.Policy.Cluster && !target.ipv6())
            .toList();
    herald.kubectl(
        "patch service cluster --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/selector\"}]");
    herald.kubectl(
        "delete endpoints,endpointslices --ignore-not-found -l kubernetes.io/service-name=cluster");
    herald.kubectl("delete endpoints cluster --ignore-not-found");

    listEndpoints(Map.of(c, c));
    assertSurvive("the node of the last pod is silent for 24 s", () -> silence(c, 24_000));

    listEndpoints(Map.of(a, a, b, c));
    assertSurvive(
        "a dead pod's address is reused",
        () -> {
          c.powerOff();
          pause(5000);
          listEndpoints(Map.of(a, a, b, b));
          pause(22_000);
        });
  }

  @Test
  @Order(2)
  void switchRestarts_noConnectionBreaks() {
    installAsTheReadmeSays();
    for (int round = 0; round < 5; round++) {
      int first = round;
      assertSurvive(
          "the switch restarts after a move",
          () -> {
            workload.announceFrom(b, targets);
            restartSwitch(first);
          });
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

  /** Calico's eBPF data plane translates only the connections that it has seen begin. */
  @Test
  @Order(6)
  void nothingTranslatesAnUnknownPacket_aDeadNodesConnectionsAreStillReset() {
    installAsTheReadmeSays();
    targets = ORDINARY.stream().filter(target -> !target.ipv6()).toList();
    settle();
    Consumer<String> iptables =
        verb ->
            Stream.of(b, c)
                .forEach(
                    node ->
                        node.namespace()
                            .run(
                                "sh",
                                "-c",
                                "iptables -t nat " + verb + " PREROUTING -p tcp ! --syn -j ACCEPT")
                            .orThrow("iptables"));
    iptables.accept("-I");
    try {
      assertReset("nothing translates the packets of a dead node's clients", a, a::powerOff);
    } finally {
      iptables.accept("-D");
    }
  }

  @Test
  @Order(6)
  void nodeStaysDead_itsConnectionsAreReset_andThoseOfAnEarlierOwnerSurvive() {
    installAsTheReadmeSays();
    settle();
    try (var earlier = open()) {
      workload.announceFrom(c, targets);
      workload.awaitStandbys(targets);
      assertReset("the node stays dead", c, c::powerOff);
      assertThat(earlier.end(RECOVERY))
          .filteredOn(outcome -> !outcome.greeting().dependsOn(c))
          .isNotEmpty()
          .noneMatch(Outcome::broken);
    }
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
  @Order(9)
  void withSpreading_bothKindsSurviveASilence_andAreResetAfterAFailure() {
    targets = Target.ON_LAN;
    herald.useSpreadOverlay();
    serve();
    workload.awaitRings();
    assertSurvive(
        "with spreading, the announcing node is silent for 3.5 s", () -> silence(a, 3500));
    settle();
    assertReset("with spreading, the switch drops passed packets", b, () -> onSwitch(DROP_PASSED));
    repair();
    workload.awaitRings();
    settle();
    assertReset("with spreading, the node stays dead", a, a::powerOff);
  }

  /** Without the API server the dead pods stay in their Services, and with it they are removed. */
  @ParameterizedTest
  @Order(9)
  @ValueSource(booleans = {true, false})
  void anotherNodeDies_onlyTheConnectionsThatDependOnItAreReset(boolean withApiServer) {
    targets = Target.ON_LAN;
    herald.useSpreadOverlay();
    serve();
    workload.awaitRings();
    settle();
    var api = cluster.lan().host(HostNames.API);
    try (var connections = open()) {
      if (!withApiServer) {
        api.isolate();
      }
      c.powerOff();
      long begun = System.nanoTime();
      pause(25_000);
      var outcomes = connections.end(DEAD_POD_LIMIT);

      var affected = outcomes.stream().filter(outcome -> outcome.greeting().dependsOn(c)).toList();
      assertThat(affected).isNotEmpty().allMatch(outcome -> outcome.resetAt().isPresent());
      assertThat(outcomes).filteredOn(Outcome::broken).isEqualTo(affected);
      printResets(
          "another node dies " + (withApiServer ? "with" : "without") + " the API server",
          affected,
          begun);
    } finally {
      api.join();
    }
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
  @Order(10)
  void withoutRules_aNodeThatWasCutOff_takesNoAddress() {
    herald.installAnew();
    serve();
    assertSurvive(
        "without rules, another node is silent for 1.5 s, 20 times",
        () -> {
          long begun = System.nanoTime();
          for (int round = 0; round < 20; round++) {
            silence(round % 2 == 0 ? b : c, 1500);
            assertOnlyAnswerer(a, begun);
          }
        });
    for (int round = 0; round < 3; round++) {
      int first = round;
      assertSurvive(
          "without rules, the switch restarts",
          () -> {
            long begun = System.nanoTime();
            restartSwitch(first);
            workload.awaitSpeakers();
            assertOnlyAnswerer(a, begun);
          });
    }
  }

  @Test
  @Order(11)
  void withoutRules_aPrematureTakeoverIsReported_andADelayPreventsIt() {
    herald.installAnew();
    serve();
    settle();
    assertReset(
        "without rules, the announcing node is silent for 1.5 s", a, () -> silence(a, 1500));
    await()
        .untilAsserted(
            () ->
                assertThat(herald.kubectl("get events --field-selector=reason=PrematureTakeover"))
                    .contains(a + " was back", "--node-rules", "HERALD_LIVENESS_TAKEOVER_DELAY"));
    assertThat(SpeakerExpectations.ask(herald.awaitAnnouncer(ADDRESS), "/metrics"))
        .containsPattern("herald_premature_takeovers_total [1-9]");

    set("HERALD_LIVENESS_TAKEOVER_DELAY=5s");
    assertSurvive("with a delay, the announcing node is silent for 3.5 s", () -> silence(a, 3500));
    assertSurvive(
        "with a delay, the announcing node loses its carrier for 3 s", () -> unplug(a, 3000));
    a.powerOff();
    await().until(() -> herald.awaitAnnouncer(ADDRESS) != a);
    herald.awaitPage(ADDRESS);
  }

  /** The survivor then hears neither a speaker nor the router, as if it were cut off. */
  @Test
  @Order(12)
  void twoNodesDieWithTheRouter_theThirdServesAClientThatAsks() {
    herald.installAnew();
    serve();
    settle();
    onSwitch("input", "iifname " + c + " drop");

    Stream.of(a, b).parallel().forEach(Node::powerOff);

    await().until(() -> herald.awaitAnnouncer(ADDRESS) == c);
    herald.awaitPage(ADDRESS);
  }

  private void installAsTheReadmeSays() {
    if (!terminal.run("bin/installed-overlay").output().strip().equals("overlays/node-rules")) {
      herald.uninstall();
      assertThat(terminal.succeed("bin/install")).contains("the node rules are on");
    }
    serve();
    workload.awaitRings();
  }

  private void serve() {
    workload.create(targets);
    herald.awaitSpeakers();
    workload.awaitHealthy(targets);
  }

  private void set(String setting) {
    herald.kubectl("-n herald-system create configmap herald-settings --from-literal=" + setting);
    herald.replaceSpeakers();
  }

  private void settle() {
    workload.awaitSpeakers();
    workload.announceFrom(a, targets);
    workload.awaitStandbys(targets);
    workload.awaitServing(targets, workload.nodeNames());
  }

  private OpenConnections open() {
    return OpenConnections.open(cluster.clientHost(), targets, 30);
  }

  private void assertSurvive(String what, Runnable event) {
    settle();
    try (var connections = open()) {
      event.run();
      pause(1000);
      var outcomes = connections.end(RECOVERY);
      var broken = outcomes.stream().filter(Outcome::broken).map(Outcome::target).toList();
      Figures.print(what, "%d of %d connections broke".formatted(broken.size(), outcomes.size()));
      assertThat(Set.copyOf(broken)).as(what).isEmpty();
    }
  }

  /**
   * Checks only the connections that enter through one node, since those to a dead pod are reset
   * later.
   */
  private void assertReset(String what, Node forwarder, Runnable event) {
    try (var connections = open()) {
      event.run();
      long begun = System.nanoTime();
      var outcomes =
          connections.end(RESET_LIMIT).stream()
              .filter(outcome -> outcome.greeting().entry(cluster.nodes()).equals(forwarder.name()))
              .toList();
      assertThat(outcomes).as(what).isNotEmpty().allMatch(outcome -> outcome.resetAt().isPresent());
      printResets(what, outcomes, begun);
    }
  }

  private static void printResets(String what, List<Outcome> outcomes, long begun) {
    long last =
        outcomes.stream()
            .mapToLong(outcome -> outcome.resetAt().getAsLong() - begun)
            .max()
            .orElseThrow();
    Figures.print(
        what,
        "%d connections were reset within %s"
            .formatted(outcomes.size(), Figures.seconds(Duration.ofNanos(Math.max(0, last)))));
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

  private Set<Node> announcers() {
    return targets.stream()
        .map(target -> herald.awaitAnnouncer(target.address()))
        .collect(Collectors.toSet());
  }

  /** A cordon moves an ordinary address only if its Services have no UDP port. */
  private void removeUdpPorts() {
    herald.kubectl(
        "patch service local cluster --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/ports/4\"}]");
  }

  /**
   * Replaces the endpoints of the Service "cluster" by the pods of some nodes, each with a stated
   * node.
   */
  private void listEndpoints(Map<Node, Node> statedNodes) {
    var endpoints = new StringJoiner(", ");
    statedNodes.forEach(
        (node, stated) ->
            endpoints.add(
                "{addresses: [%s], nodeName: %s}"
                    .formatted(
                        herald.kubectl(
                            "get pods -l app=server -o jsonpath={.items[0].status.podIP} --field-selector=spec.nodeName="
                                + node),
                        stated)));
    var slice =
        """
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: cluster, labels: {kubernetes.io/service-name: cluster}}
        addressType: IPv4
        ports: [{name: tcp-7, port: 7}]
        endpoints: [%s]
        """;
    cluster
        .kubectlWithInput(slice.formatted(endpoints), "apply", "-f", "-")
        .orThrow("kubectl apply");
  }

  private static void dropOutputToEchoPort(Node node) {
    node.namespace()
        .run(
            "nft",
            "add table inet test; add chain inet test out { type filter hook output priority 0; }; add rule inet test out tcp dport 7 drop")
        .orThrow("nft");
  }

  private void assertOnlyAnswerer(Node node, long since) {
    assertThat(herald.awaitAnnouncer(ADDRESS)).isSameAs(node);
    cluster.client().whoHas(targets.stream().map(Target::address).toList(), Duration.ofSeconds(1));
    for (var target : targets) {
      var answers = cluster.client().answers(target.address(), since);
      assertThat(answers.answerers()).as("%s", answers).isEqualTo(1);
    }
  }

  private String command(String arguments) {
    return terminal.succeed("bin/herald " + arguments);
  }

  /** One shell ends the fault too, so that a busy machine prolongs it as little as possible. */
  private void interrupt(String begin, int millis, String end) {
    cluster
        .lan()
        .namespace()
        .run(
            "nice",
            "-n",
            "-20",
            "sh",
            "-ec",
            "%s; sleep %s; %s".formatted(begin, millis / 1000.0, end))
        .orThrow(begin);
  }

  private void silence(Node node, int millis) {
    interrupt(
        "bridge link set dev " + node + " state 0",
        millis,
        "bridge link set dev " + node + " state 3");
  }

  private void unplug(Node node, int millis) {
    interrupt("ip link set " + node + " down", millis, "ip link set " + node + " up");
  }

  private void setPorts(String state, Node... nodes) {
    for (var node : nodes) {
      cluster.lan().namespace().run("ip", "link", "set", node.name(), state).orThrow("ip link set");
    }
  }

  /** All ports go down for 10 s, and return 1 s apart. */
  private void restartSwitch(int rotation) {
    var ports = new ArrayList<>(cluster.nodes().stream().map(Node::name).toList());
    Collections.rotate(ports, rotation);
    var names = String.join(" ", ports);
    interrupt(
        "printf 'link set %s down\\n' " + names + " | ip -batch -",
        9000,
        "for port in " + names + "; do sleep 1; ip link set $port up; done");
  }

  private void onSwitch(String rules) {
    onSwitch("forward", rules);
  }

  private void onSwitch(String hook, String rules) {
    var table =
        "table bridge test { chain test { type filter hook %s priority 0; %s; }; }\n"
            .formatted(hook, rules);
    cluster.lan().namespace().runWithInput(table, "nft", "-f", "-").orThrow("nft");
  }

  private long framesBetweenNodes() {
    var listing = cluster.lan().namespace().run("nft", "list table bridge test").orThrow("nft");
    return Long.parseLong(listing.replaceAll("(?s).*packets (\\d+).*", "$1"));
  }

  /**
   * Sends TCP resets that belong to no connection. Large ones are paced, so that no queue
   * overflows.
   */
  private void sendStrays(int count, int payload) {
    var script =
        "socket(S, AF_INET, SOCK_RAW, 6) or die; $payload = 'x' x %d; $to = sockaddr_in(0, inet_aton('%s'));"
            + " for (1..%d) { send(S, pack('nnNNnnN', 999, 81, 1, 0, 0x5004, 0, 0) . $payload, 0, $to); select(undef, undef, undef, 0.001) if $payload }";
    cluster
        .clientHost()
        .namespace()
        .run("perl", "-MSocket", "-e", script.formatted(payload, ADDRESS, count))
        .orThrow("perl");
  }

  private static void pause(int millis) {
    await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
  }
}
