package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.HostNames;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.fault.Fault;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what open connections notice when a node is interrupted or dies, with both IP families and
 * both traffic policies. The order groups the tests by the installation that they need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InterruptionsIT extends TrafficFixture {
  /** A dead node's pods are given 20 s, and the next retransmission comes after 26 s. */
  private static final Duration DEAD_POD_LIMIT = Duration.ofSeconds(30);

  InterruptionsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  @Order(1)
  @Tag("gate")
  void announcingNodeIsInterrupted_noConnectionBreaks() {
    installAsTheReadmeSays();
    setUdpSessions(false);

    assertSurvive("the announcing node is silent for 1.5 s", () -> silence(a, 1500));
    assertSurvive("the announcing node loses its carrier for 3 s", () -> unplug(a, 3000));
    assertThat(herald.awaitAnnouncer(ADDRESS)).isNotSameAs(a);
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
    assertSurvive(
        "the switch restarts after a move",
        () -> {
          workload.announceFrom(b, targets);
          restartSwitch();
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

  @Test
  @Order(3)
  void behindASourceFilter_announcingNodeIsInterrupted_noConnectionBreaks() {
    installAsTheReadmeSays();
    onSwitch(DROP_PASSED);

    assertTakeoversWait("behind a source filter");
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
  @Order(8)
  void withoutDup_theProgramKeepsConnectionsInAMoveAndASilence_andResetsThoseOfADeadNode() {
    herald.uninstall();
    for (var node : cluster.nodes()) {
      var mount = cluster.machine(node).inside(List.of("mount", "-t", "bpf", "bpf", "/sys/fs/bpf"));
      node.namespace().run(mount.toArray(String[]::new)).orThrow("mounting a BPF file system");
    }
    herald.kubectl("apply -k rig/real-cluster/src/test/resources/without-dup");
    try {
      serve();
      workload.awaitRings();
      assertThat(cluster.nodes()).allMatch(this::hasProgram).noneMatch(Workload::hasRules);
      assertThat(command("doctor --strict")).contains("No problems found");

      assertSurvive("without dup, a move", () -> workload.announceFrom(b, targets));
      setUdpSessions(false);
      assertSurvive("without dup, the announcing node is silent", () -> silence(a, 1500));
      assertThat(announcers()).doesNotContain(a);
      setUdpSessions(true);
      assertSurvive(
          "without dup, the last pod of a node leaves its Service", this::relabelThePodOfA);
      assertResetWhenTheLastLocalPodVanishes("without dup", false);
      settle();
      assertReset("without dup, the node stays dead", a, a::powerOff);
    } finally {
      repair();
      herald.kubectl("delete pods -l app=retired --wait=false");
      herald.uninstall();
    }
  }

  /** Takes the pod out of its Services and leaves it running. Its replacement starts 5 s later. */
  private void relabelThePodOfA() {
    herald.kubectl("cordon " + a);
    herald.kubectl(
        "label pods -l app=server app=retired --overwrite --field-selector=spec.nodeName=" + a);
    await().until(() -> herald.awaitAnnouncer(ADDRESS) != a);
    pause(5000);
    herald.kubectl("uncordon " + a);
  }

  @Test
  @Order(9)
  void withSpreading_bothKindsSurviveASilence_andAreResetAfterAFailure() {
    targets = Target.ON_LAN;
    herald.useSpreadOverlay();
    serve();
    workload.awaitRings();
    setUdpSessions(false);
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
  void withoutRules_aNodeThatWasCutOff_takesNoAddress() {
    herald.installAnew();
    serve();
    assertSurvive(
        "without rules, another node is silent, and then the switch restarts",
        () -> {
          long begun = System.nanoTime();
          silence(b, 1500);
          assertOnlyAnswerer(a, begun);
          restartSwitch();
          workload.awaitSpeakers();
          assertOnlyAnswerer(a, begun);
        });
  }

  @Test
  @Order(10)
  void withoutRules_announcingNodeIsInterrupted_noConnectionBreaks() {
    herald.installAnew();
    serve();

    assertTakeoversWait("without rules");
    assertThat(herald.kubectl("get events --field-selector=reason=PrematureTakeover -o name"))
        .isBlank();
  }

  @Test
  @Order(10)
  void withoutRules_firewallDropsTheProbes_noConnectionBreaks() {
    herald.installAnew();
    serve();

    assertSurvive(
        "without rules, a firewall drops the probes for 30 s",
        () -> {
          var repair = Fault.FIREWALL.inject(cluster, a);
          try {
            pause(30_000);
            assertThat(SpeakerExpectations.ask(a, "/state")).contains("NodeCheckUndecided");
          } finally {
            repair.run();
          }
        });
  }

  @Test
  @Order(10)
  void withoutRules_nodeLosesPower_onlyAnAddressWithTcpWaits() {
    herald.installAnew();
    serve();
    herald.kubectl(
        "patch service cluster -p {\"spec\":{\"ports\":[{\"name\":\"udp\",\"port\":53,\"protocol\":\"UDP\"}]}} --type=merge");
    await().untilAsserted(() -> assertThat(command("explain cluster")).contains("is immediate"));
    workload.announceFrom(a, targets);
    workload.awaitStandbys(targets);
    var client = cluster.client();
    var probes =
        Stream.of(CLUSTER_ADDRESS, ADDRESS)
            .map(address -> client.start(ProbeSpec.neighbor(address).every(20)))
            .toList();
    try {
      long death = a.powerOff();
      for (var address : List.of(CLUSTER_ADDRESS, ADDRESS)) {
        await()
            .pollInterval(Duration.ofMillis(20))
            .until(
                () ->
                    client.answers(address, death).stretches().stream()
                        .anyMatch(stretch -> !stretch.mac().equals(a.host().addresses().mac())));
        var time = Duration.ofNanos(System.nanoTime() - death);
        boolean tcp = address.equals(ADDRESS);
        Figures.print(
            "without rules, the takeover of an address with " + (tcp ? "TCP" : "only DNS"),
            Figures.seconds(time));
        assertThat(time.compareTo(Duration.ofSeconds(5)) >= 0).isEqualTo(tcp);
      }
    } finally {
      probes.forEach(RunningProbe::stop);
    }
  }

  @Test
  @Order(11)
  void withoutRules_anExplicitDelayOfZero_takesOverAtOnce_andThatIsReported() {
    herald.installAnew();
    serve();
    set("HERALD_LIVENESS_TAKEOVER_DELAY=0s");
    settle();

    assertReset(
        "with a delay of 0s, the announcing node is silent for 1.5 s", a, () -> silence(a, 1500));
    await()
        .untilAsserted(
            () ->
                assertThat(herald.kubectl("get events --field-selector=reason=PrematureTakeover"))
                    .contains(a + " was back", "HERALD_LIVENESS_TAKEOVER_DELAY"));
    assertThat(SpeakerExpectations.ask(herald.awaitAnnouncer(ADDRESS), "/metrics"))
        .containsPattern("herald_premature_takeovers_total [1-9]");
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

  private void assertOnlyAnswerer(Node node, long since) {
    assertThat(herald.awaitAnnouncer(ADDRESS)).isSameAs(node);
    cluster.client().whoHas(targets.stream().map(Target::address).toList(), Duration.ofSeconds(1));
    for (var target : targets) {
      var answers = cluster.client().answers(target.address(), since);
      assertThat(answers.answerers()).as("%s", answers).isEqualTo(1);
    }
  }

  /** All ports go down for 10 s, and return 1 s apart, that of node a last. */
  private void restartSwitch() {
    var names = String.join(" ", b.name(), c.name(), a.name());
    interrupt(
        "printf 'link set %s down\\n' " + names + " | ip -batch -",
        9000,
        "for port in " + names + "; do sleep 1; ip link set $port up; done");
  }
}
