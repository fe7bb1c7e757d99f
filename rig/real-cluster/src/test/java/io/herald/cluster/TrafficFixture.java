package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;

/**
 * The base of the tests in which clients use the Services of {@link Workload} while something
 * happens to the nodes a, b and c. It repairs the cluster after each test.
 */
abstract class TrafficFixture {

  static final List<Target> ORDINARY =
      Target.ON_LAN.stream().filter(target -> !target.spread()).toList();
  static final String ADDRESS = ORDINARY.get(0).address();

  static final List<Target> CLUSTER =
      ORDINARY.stream().filter(target -> target.policy() == Target.Policy.Cluster).toList();

  /** The IPv4 address of the Service "cluster". {@link #ADDRESS} is that of the Service "local". */
  static final String CLUSTER_ADDRESS = CLUSTER.get(0).address();

  /** TCP doubles its wait after each retransmission, so it notices the end of an outage late. */
  static final Duration RECOVERY = Duration.ofSeconds(40);

  /**
   * On a busy machine, a reset can miss the retransmission after 6.4 s. The next comes after 13 s.
   */
  private static final Duration RESET_LIMIT = Duration.ofSeconds(16);

  /** How long an address stays on a node with outdated rules if a move would cut connections. */
  private static final Duration OUTDATED_RULES_TIMEOUT = Duration.ofSeconds(60);

  /** A node sends to a Service only from its own address, unless it passes a packet on. */
  static final String DROP_PASSED =
      """
      iifname "k8s-*" ip daddr 192.168.1.208/28 ip saddr != 192.168.0.8/29 drop
      iifname "k8s-*" ip6 daddr fd00:192:168:1::210/124 ip6 saddr != fd00:192:168:1::10/124 meta l4proto { tcp, udp } drop\
      """;

  final TestCluster herald;
  final RealCluster cluster;
  final Workload workload;
  final Terminal terminal;
  final Node a;
  final Node b;
  final Node c;
  List<Target> targets = ORDINARY;

  TrafficFixture(TestCluster herald, Path folder) {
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

  void installAsTheReadmeSays() {
    installWithTheNodeRules();
    serve();
    workload.awaitRings();
  }

  void installWithTheNodeRules() {
    if (!terminal.run("bin/installed-overlay").output().strip().equals("overlays/node-rules")) {
      herald.uninstall();
      assertThat(terminal.succeed("bin/install")).contains("the node rules are on");
    }
  }

  void serve() {
    workload.create(targets);
    herald.awaitSpeakers();
    workload.awaitHealthy(targets);
  }

  void set(String setting) {
    herald.kubectl("-n herald-system create configmap herald-settings --from-literal=" + setting);
    herald.replaceSpeakers();
  }

  void settle() {
    workload.awaitSpeakers();
    workload.announceFrom(a, targets);
    workload.awaitStandbys(targets);
    workload.awaitServing(targets, workload.nodeNames());
  }

  OpenConnections open() {
    return OpenConnections.open(cluster.clientHost(), targets, 30);
  }

  void assertSurvive(String what, Runnable event) {
    settle();
    try (var connections = open()) {
      event.run();
      pause(1000);
      var outcomes = connections.end(RECOVERY);
      var broken = outcomes.stream().filter(Outcome::broken).toList();
      Figures.print(what, "%d of %d connections broke".formatted(broken.size(), outcomes.size()));
      assertThat(broken).as(what).isEmpty();
    }
  }

  /**
   * Checks only the connections that enter through one node, since those to a dead pod are reset
   * later.
   */
  void assertReset(String what, Node forwarder, Runnable event) {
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

  /**
   * Ends the only pod of node a so that its clients are not told. With policy Local, the addresses
   * then move, and node a can no longer reset the connections.
   *
   * @param deleted whether the pod is deleted. Otherwise Kubernetes can go on listing it
   */
  void assertResetWhenTheLastLocalPodVanishes(String where, boolean deleted) {
    settle();
    var values =
        Map.of(
            "NAME", "last", "NODE", a.name(), "LABELS", "app: server", "SERVER", Workload.server());
    herald.apply(Templates.read("pod.yaml", values));
    try {
      herald.kubectl("wait --for=condition=Ready --timeout=90s pod/last");
      // The cordon keeps the Deployment's new pod away, and moves no address with a UDP port.
      herald.kubectl("cordon " + a);
      herald.kubectl("delete pods -l pod-template-hash --field-selector=spec.nodeName=" + a);
      herald.kubectl("rollout status --timeout=90s deployment/server");
      var pod = cluster.machine(a).pod("last");
      var local = targets.stream().filter(each -> each.policy() == Target.Policy.Local).toList();
      try (var connections = OpenConnections.open(cluster.clientHost(), local, 10)) {
        // The pod may get SIGTERM before it is killed, and would then say goodbye to its clients.
        pod.drop("output", "meta l4proto tcp");
        if (deleted) {
          herald.kubectl("delete pod --wait=false last");
        }
        long begun = System.nanoTime();
        pod.process().destroyForcibly();
        pause(1000);
        var outcomes = connections.end(RECOVERY);
        boolean listed = herald.kubectl("get endpointslices -o yaml").contains("name: last");
        var what =
            "%s, a node's last pod vanishes and is %s"
                .formatted(where, listed ? "still listed" : "unlisted");
        assertThat(outcomes).as(what).isNotEmpty().allMatch(each -> each.resetAt().isPresent());
        printResets(what, outcomes, begun);
      }
    } finally {
      herald.kubectl("delete pod last --ignore-not-found");
      herald.kubectl("uncordon " + a);
      workload.scale(0);
      workload.scale(3);
    }
  }

  static void printResets(String what, List<Outcome> outcomes, long begun) {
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

  /** Runs a test while the service proxy of node a is dead, and the speakers know that. */
  void withoutProxy(String program, Runnable test) {
    // Herald cannot know whether a proxy has seen a change of the last seconds before it stopped.
    pause(9000);
    cluster.machine(a).stop(program);
    try {
      await()
          .untilAsserted(
              () ->
                  assertThat(SpeakerExpectations.ask(b, "/metrics"))
                      .contains("herald_service_proxy_down{failed_node=\"" + a + "\"}"));
      test.run();
    } finally {
      cluster.machine(a).start(program);
    }
  }

  /**
   * Replaces the pods on b and c, which node a does not learn while its proxy is dead.
   *
   * @param harmless whether connections survive a move. Otherwise the address stays for a minute
   */
  void assertAddressLeavesWhenItsPodsAreReplaced(boolean harmless) {
    assertThat(announcers()).containsExactly(a);
    try (var requests = request(CLUSTER_ADDRESS)) {
      long begun = System.nanoTime();
      herald.kubectl(
          "delete pods --grace-period=1 --wait=false --field-selector=spec.nodeName!=" + a);
      await()
          .atMost(OUTDATED_RULES_TIMEOUT.plus(RECOVERY))
          .until(() -> herald.awaitAnnouncer(CLUSTER_ADDRESS) != a);
      assertThat(Duration.ofNanos(System.nanoTime() - begun))
          .matches(waited -> harmless == waited.compareTo(OUTDATED_RULES_TIMEOUT) < 0);
      workload.awaitServing(CLUSTER, Set.of());
      pause(3000);
      var result = requests.stop();
      Figures.print(
          "two of three pods are replaced behind a dead proxy",
          "%d requests failed, the last after %s"
              .formatted(
                  result.lost(),
                  Figures.seconds(Duration.ofNanos(Math.max(0, result.lastLost() - begun)))));
    }
  }

  Set<Node> announcers() {
    return targets.stream()
        .map(target -> herald.awaitAnnouncer(target.address()))
        .collect(Collectors.toSet());
  }

  /** UDP flows are sessions, so neither a cordon nor a suspicion moves an address that has them. */
  void removeUdpPorts() {
    herald.kubectl(
        "patch service local cluster --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/ports/4\"}]");
  }

  /** Says whether the UDP flows of both Services are sessions, and waits until Herald knows. */
  void setUdpSessions(boolean sessions) {
    herald.kubectl("annotate --overwrite service local cluster herald.io/udp-sessions=" + sessions);
    await().until(() -> command("status").contains("it ends UDP flows") == sessions);
  }

  /** Sends 40 requests a second to the web port of an address. */
  RunningProbe request(String address) {
    return cluster.client().start(ProbeSpec.tcp(address, Target.WEB_PORT).every(25).timeout(950));
  }

  boolean hasProgram(Node node) {
    var list = cluster.machine(node).inside(List.of("ls", "/sys/fs/bpf/herald"));
    return node.namespace().run(list.toArray(String[]::new)).output().contains("link-");
  }

  /** Connects to a port of the target, always from the same port of the client. */
  Socket connectFromFixedPort(Target target, int port) {
    return connect(target.port(port), 20_000 + targets.indexOf(target));
  }

  /** Connects from a port of the client, which is any port if it is 0. */
  Socket connect(InetSocketAddress server, int clientPort) {
    return cluster
        .clientHost()
        .namespace()
        .call(
            () -> {
              var socket = new Socket();
              socket.setReuseAddress(true);
              socket.setSoTimeout(15_000);
              socket.bind(new InetSocketAddress(clientPort));
              socket.connect(server, 5000);
              return socket;
            });
  }

  static boolean skipsPods(Node node) {
    return node.namespace().run("nft", "list tables").orThrow("nft").contains("herald-dead-pods");
  }

  /**
   * Imitates a network plugin during a test, by giving each node one of the plugin's interfaces.
   */
  void withInterface(String name, Runnable test) {
    cluster.nodes().forEach(node -> node.namespace().ip("link add " + name + " type bridge"));
    try {
      test.run();
    } finally {
      cluster.nodes().forEach(node -> node.namespace().ip("link del " + name));
    }
  }

  String command(String arguments) {
    return terminal.succeed("bin/herald " + arguments);
  }

  void silence(Node node, int millis) {
    interrupt(
        "bridge link set dev " + node + " state 0",
        millis,
        "bridge link set dev " + node + " state 3");
  }

  void unplug(Node node, int millis) {
    interrupt("ip link set " + node + " down", millis, "ip link set " + node + " up");
  }

  /** Interrupts node a for 1.5 s, where a takeover would cut the TCP connections. */
  void assertTakeoversWait(String where) {
    setUdpSessions(false);
    await()
        .untilAsserted(
            () ->
                assertThat(command("explain cluster"))
                    .contains("waits 5 s, because it cuts TCP connections"));
    assertThat(command("status")).contains("waits 5 s");
    long marked = markedPods();
    assertSurvive(where + ", the announcing node is silent for 1.5 s", () -> silence(a, 1500));
    assertThat(announcers()).containsExactly(a);
    assertSurvive(
        where + ", the announcing node loses its carrier for 1.5 s", () -> unplug(a, 1500));
    assertThat(announcers()).containsExactly(a);
    assertThat(markedPods())
        .as("marks, which would move an address with policy Local")
        .isEqualTo(marked);
  }

  /** Returns how many pods the speakers have marked as not ready. */
  long markedPods() {
    return cluster.nodes().stream()
        .flatMap(node -> SpeakerExpectations.ask(node, "/metrics").lines())
        .filter(line -> line.startsWith("herald_withdrawn_pods_total "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  void setPorts(String state, Node... nodes) {
    for (var node : nodes) {
      cluster.lan().namespace().run("ip", "link", "set", node.name(), state).orThrow("ip link set");
    }
  }

  void onSwitch(String rules) {
    onSwitch("forward", rules);
  }

  void onSwitch(String hook, String rules) {
    var table =
        "table bridge test { chain test { type filter hook %s priority 0; %s; }; }\n"
            .formatted(hook, rules);
    cluster.lan().namespace().runWithInput(table, "nft", "-f", "-").orThrow("nft");
  }

  static void pause(int millis) {
    await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
  }

  /** One shell ends the fault too, so that a busy machine prolongs it as little as possible. */
  void interrupt(String begin, int millis, String end) {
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
}
