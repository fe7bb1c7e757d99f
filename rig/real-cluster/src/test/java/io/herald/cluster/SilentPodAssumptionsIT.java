package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what clients notice when an assumption of the detection of silent pods is false. The node a
 * announces all addresses. {@code docs/contributors/assumptions.md} lists the assumptions.
 */
@OnCluster(installed = false)
class SilentPodAssumptionsIT extends TrafficFixture {

  /** An address of the pool that no Service of the fixture has. */
  private static final Target OTHER = new Target(Target.Policy.Cluster, true, false, false);

  private static final String SAMPLES = "inet herald-samples syns4";
  private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

  SilentPodAssumptionsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @BeforeEach
  void serveFromA() {
    installAsTheReadmeSays();
    settle();
  }

  @AfterEach
  void repairClient() {
    cluster.clientHost().namespace().run("nft", "delete table inet test");
  }

  @Test
  void mostSynsAreForged_noPodIsProbedOrSkipped() {
    filter(
        cluster.clientHost().namespace(),
        "output",
        "ip daddr %s tcp dport 7 ip saddr set 192.168.1.199".formatted(CLUSTER_ADDRESS));
    filter(a.namespace(), "output", "tcp dport 7 tcp flags syn / syn,ack counter");
    var flood = cluster.client().start(echo().every(5).timeout(200));
    var requests = request(CLUSTER_ADDRESS);

    assertNothingIsSkipped();

    var forged = flood.stop();
    assertThat(forged.lost()).isEqualTo(forged.sent()).isGreaterThan(500);
    assertThat(requests.stop().lost()).isZero();
    assertThat(counters(a)).as("probes").containsExactly(0L);
  }

  @Test
  void podsOverflowInTurn_skippingStopsByTheThirdRound() {
    var requests = cluster.client().start(echo());
    var skipped = new ArrayList<Boolean>();
    for (var node : List.of(b, c, a, b, c, a, b, c, a)) {
      var repair = dropEchoSyns(node);
      pause(4000);
      skipped.add(skipsPods(a));
      repair.run();
    }

    // After two recoveries, Herald waits longer than these faults last before it skips a pod. The
    // second round of the three nodes can go either way, because the recoveries of the first round
    // can count as one.
    assertThat(skipped).startsWith(true).endsWith(false, false, false);
    var result = requests.stop();
    assertThat(result.lost()).as("kube-proxy alone loses a third").isLessThan(result.sent() / 2);
  }

  @Test
  void policyDropsAllProbes_nothingIsSkipped() {
    filter(a.namespace(), "output", "tcp dport 7 counter drop");
    dropEchoSyns(c);
    var requests = cluster.client().start(echo());

    assertNothingIsSkipped();

    var result = requests.stop();
    assertThat(result.lost()).isBetween(result.sent() / 6, result.sent() / 2);
    assertThat(counters(a).get(0)).as("probes").isPositive();
  }

  @Test
  void policyDropsTheProbesOfOnePod_thatPodKeepsItsClients() {
    filter(a.namespace(), "output", "ip daddr %s tcp dport 7 drop".formatted(pods(b)));
    dropEchoSyns(c);
    var requests = cluster.client().start(echo());
    await().until(() -> skipsPods(a));
    pause(3000);
    requests.stop();

    try (var connections = OpenConnections.open(cluster.clientHost(), CLUSTER.subList(0, 1), 30)) {
      assertThat(connections.end(RECOVERY))
          .anyMatch(outcome -> outcome.greeting().node().equals(b.name()));
    }
  }

  @Test
  void manyClientsMissOnePort_probesAreFewAndIncomplete_andOtherPortsAndServicesKeepThePod() {
    createOtherService("app: server");
    filter(
        a.namespace(),
        "output",
        "tcp dport 7 tcp flags syn / syn,ack counter; tcp dport 7 tcp flags ack / ack,rst counter");
    dropEchoSyns(c);
    long begun = System.nanoTime();
    var requests = cluster.client().start(echo().every(5));
    await().until(() -> skipsPods(a));

    try (var clients = new ManyClients(cluster.clientHost(), 30)) {
      assertThat(clients.pages(OTHER.address())).contains(c.name()).doesNotContain("");
      assertThat(clients.pages(CLUSTER_ADDRESS)).contains(c.name()).doesNotContain("");
    }

    requests.stop();
    var counters = counters(a);
    long rounds = Duration.ofNanos(System.nanoTime() - begun).toMillis() / 200 + 1;
    assertThat(counters.get(0)).as("probes").isBetween(1L, 3 * rounds);
    assertThat(counters.get(1)).as("completed handshakes").isZero();
  }

  @Test
  void setOfSamplesIsFull_clientsAreServed() {
    await().until(() -> a.namespace().run("nft", "list set " + SAMPLES).succeeded());
    var elements =
        IntStream.rangeClosed(1, 1024)
            .mapToObj(port -> "1 . 192.0.2.1 . %d . 192.0.2.2 . 80 timeout 8s".formatted(port))
            .collect(Collectors.joining(", "));
    a.namespace()
        .runWithInput(
            "flush set %1$s\nadd element %1$s { %2$s }\n".formatted(SAMPLES, elements),
            "nft",
            "-f",
            "-")
        .orThrow("nft");
    var requests = request(CLUSTER_ADDRESS);

    assertNothingIsSkipped();

    assertThat(requests.stop().lost()).isZero();
  }

  @Test
  void ebpfTranslatesTheAddresses_nothingIsSkipped() {
    withInterface(
        "bpfin.cali",
        () -> {
          await().untilAsserted(() -> assertThat(command("doctor")).contains("Calico's eBPF"));
          dropEchoSyns(c);
          var requests = cluster.client().start(echo());

          assertNothingIsSkipped();

          var result = requests.stop();
          assertThat(result.lost()).isBetween(result.sent() / 6, result.sent() / 2);
        });
  }

  @Test
  void localPodAnswersItsClients_anAddressThatTheNodeCannotServeStillMoves() {
    var pod = herald.kubectl("get pods -o name --field-selector=spec.nodeName=" + c).strip();
    herald.kubectl("label --overwrite " + pod + " only=here");
    createOtherService("only: here");
    var local = request(ADDRESS);
    var repair = Fault.BROKEN_TUNNEL.inject(cluster, a);
    try (var clients = new ManyClients(cluster.clientHost(), 3)) {
      long begun = System.nanoTime();
      await().until(() -> clients.pages(OTHER.address()).stream().allMatch(c.name()::equals));
      Figures.print(
          "the announcing node cannot reach a Service's only pod",
          "served again after " + Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
      assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(a);
    } finally {
      repair.run();
    }
    assertThat(local.stop().lost()).isZero();
  }

  private void createOtherService(String selector) {
    herald
        .api()
        .create(
            "/api/v1/namespaces/default/services",
            Json.read(
                """
        apiVersion: v1
        kind: Service
        metadata: {name: other, annotations: {metallb.io/loadBalancerIPs: %s}}
        spec: {type: LoadBalancer, selector: {%s}, ports: [{port: 80}]}
        """
                    .formatted(OTHER.address(), selector)));
    workload.announceFrom(a, List.of(OTHER));
  }

  private void assertNothingIsSkipped() {
    await().during(Duration.ofSeconds(7)).atMost(Duration.ofSeconds(10)).until(() -> !skipsPods(a));
  }

  private static ProbeSpec echo() {
    return ProbeSpec.tcp(CLUSTER_ADDRESS, Target.ECHO_PORT).every(25).timeout(950);
  }

  /** Makes the pod on a node ignore new connections to its echo port, and returns the repair. */
  private static Runnable dropEchoSyns(Node node) {
    filter(
        node.namespace(),
        "postrouting",
        "ip daddr %s tcp dport 7 tcp flags syn / syn,ack drop".formatted(pods(node)));
    return () -> node.namespace().run("nft", "delete table inet test").orThrow("nft");
  }

  private static String pods(Node node) {
    return AddressPlan.podNetwork(node.number()).ipv4();
  }

  private static void filter(Namespace namespace, String hook, String rules) {
    var table =
        "table inet test { chain %1$s { type filter hook %1$s priority 200; %2$s; }; }\n"
            .formatted(hook, rules);
    namespace.runWithInput(table, "nft", "-f", "-").orThrow("nft");
  }

  private static List<Long> counters(Node node) {
    return PACKETS
        .matcher(node.namespace().run("nft", "list table inet test").orThrow("nft"))
        .results()
        .map(match -> Long.parseLong(match.group(1)))
        .toList();
  }
}
