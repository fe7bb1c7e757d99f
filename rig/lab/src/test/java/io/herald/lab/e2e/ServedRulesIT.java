package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.SpeakerLog;
import io.herald.lab.bench.Workload;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.kubeproxy.Protocol;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Tests skipped pods, virtual MAC addresses and ping from the client's side, including cases where
 * an assumption does not hold.
 */
@NeedsRoot
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServedRulesIT {
  private static final List<String> OPEN = List.of("192.168.1.211", "fd00:192:168:1::211");
  private static final List<String> RESTRICTED = List.of("192.168.1.212", "fd00:192:168:1::212");
  private static final List<String> BOTH =
      Stream.concat(OPEN.stream(), RESTRICTED.stream()).toList();

  private static Cluster cluster;
  private static Lab lab;
  private static Namespace client;
  private static RoutedClients clients;
  private static Node a;
  private static Node b;
  private static Node c;

  @BeforeAll
  static void start() {
    cluster =
        Cluster.start(
            LabOptions.defaults()
                .withNodes(3)
                .withSpeakerEnvironment(
                    Map.of("HERALD_SPREAD_ENABLED", "true", "HERALD_VIRTUAL_MACS_POOLS", "lan")));
    lab = cluster.lab();
    client = lab.clientHost().namespace();
    clients = new RoutedClients(lab);
    a = lab.nodes().get(0);
    b = lab.nodes().get(1);
    c = lab.nodes().get(2);
    lab.api().delete("v1", "ConfigMap", Cluster.HERALD, "config");
    cluster.configure(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: herald-system}
        spec: {addresses: [192.168.1.208/28, "fd00:192:168:1::210/124"]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: herald-system}
        """);
    new Workload(lab).pods(Cluster.WAIT_TIMEOUT);
    apply("open", OPEN, "[]");
    apply("restricted", RESTRICTED, "[10.77.0.0/24, 10.77.0.8/29, 'fd00:77::/64']");
  }

  private static void apply(String name, List<String> addresses, String sourceRanges) {
    cluster.configure(
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: %s
          namespace: default
          annotations: {metallb.io/loadBalancerIPs: "%s", herald.io/virtual-mac: "true"}
        spec:
          type: LoadBalancer
          ipFamilyPolicy: RequireDualStack
          loadBalancerSourceRanges: %s
          selector: {app: web}
          ports: [{name: web, port: 80}, {name: echo, port: 7, protocol: UDP}]
        """
            .formatted(name, String.join(",", addresses), sourceRanges));
  }

  @BeforeEach
  void settle() {
    client.ip("neigh flush dev eth0 nud permanent");
    moveTo(a);
    awaitCondition("True");
    cluster.expect().awaitStandbys(BOTH);
    awaitServers(a, b, c);
  }

  @AfterAll
  static void stop() throws IOException {
    try {
      cluster.keepLogs("ServedRulesIT");
    } finally {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  @Tag("gate")
  void ping_isAnsweredOnce_forAdmittedClients_andClosedPortsAreNotForwarded() {
    for (String address : BOTH) {
      assertThat(ping(address, "-I", Addresses.isIpv6(address) ? "fd00:77::1" : "10.77.0.1"))
          .contains("3 received, 0%");
      assertThat(ping(address))
          .contains(OPEN.contains(address) ? "3 received, 0%" : "0 received, 100%");
    }
    a.namespace()
        .run(
            "nft",
            "add table ip count; add chain ip count c { type filter hook postrouting priority 0; }; add rule ip count c tcp dport 81 counter")
        .orThrow("nft");
    client.run("curl", "-m", "0.5", "http://" + OPEN.get(0) + ":81");
    assertThat(a.namespace().run("nft", "list table ip count").output()).contains("packets 0 ");
  }

  @Test
  @Order(1)
  void plannedHandOver_logsNoConflict() {
    long since = System.nanoTime();
    moveTo(b);
    moveTo(a);

    SpeakerLog logged = SpeakerLog.read(List.of(lab.speaker(a).log(), lab.speaker(b).log()));
    assertThat(logged.count("announcing", since)).isPositive();
    assertThat(logged.count("another host claims", since)).isZero();
  }

  @Test
  @Order(2)
  void switchFiltersForeignMacs_nodeMacIsAnnounced() {
    String own = a.host().addresses().mac();
    Namespace lan = lab.lan().namespace();
    lan.run(
            "nft",
            "add table bridge secure; add chain bridge secure c { type filter hook prerouting priority 0; }; add rule bridge secure c iifname %s ether saddr != %s drop"
                .formatted(a, own))
        .orThrow("nft");
    try {
      awaitCondition("drops foreign MAC addresses on eth0 of " + a);
      BOTH.forEach(address -> awaitMac(address, own));
      awaitServers(a, b, c);
    } finally {
      lan.run("nft", "delete table bridge secure");
    }
  }

  @Test
  @Order(3)
  @Tag("gate")
  void killedSpeaker_keepsItsMac_untilAnotherNodeTakesIt_evenIfTheSwitchFloods()
      throws IOException {
    pinNeighbors();
    try (var held = HeldConnections.open(lab.clientHost(), OPEN.get(0), Workload.TCP_PORT)) {
      lab.speaker(a).kill();
      BOTH.forEach(address -> awaitMac(address, virtualMac(address)));
      assertThat(lab.announcers(BOTH).values()).containsOnly(a);
      assertThat(held.cut()).isZero();

      lab.kubectl(
              "label", "node", a.name(), "node.kubernetes.io/exclude-from-external-load-balancers=")
          .orThrow("kubectl");
      moveTo(b);
      lab.lan().namespace().ip("link set br0 type bridge ageing_time 0");
      OPEN.forEach(address -> assertThat(ping(address)).contains("3 received, 0%"));
      awaitServers(a, b, c);
    } finally {
      lab.lan().namespace().ip("link set br0 type bridge ageing_time 30000");
      lab.kubectl(
          "label", "node", a.name(), "node.kubernetes.io/exclude-from-external-load-balancers-");
      lab.speaker(a).start();
      cluster.expect().awaitMembers(3);
    }
  }

  /**
   * The node is only partitioned, so it is wrongly declared dead, and it receives nothing from the
   * other nodes.
   */
  @Test
  @Order(4)
  @Tag("gate")
  void withoutTheApiServer_aSilentNodesPodsAreSkipped_untilItReturns() throws IOException {
    List<DatagramSocket> flows = new ArrayList<>();
    try (var held = HeldConnections.open(lab.clientHost(), OPEN.get(0), Workload.TCP_PORT)) {
      for (String address : BOTH) {
        flows.addAll(clients.flows(address));
      }
      assertThat(RoutedClients.servers(flows)).contains(c.name());
      lab.controlPlane().stop();
      c.host().isolate();
      eventually(() -> assertThat(RoutedClients.servers(flows)).containsOnly(a.name(), b.name()));
      awaitServers(a, b);
      // Source ranges must not tie a client to one pod, as session affinity would.
      for (String address : RESTRICTED) {
        eventually(
            () ->
                assertThat(clients.servers(address, Protocol.TCP, 1))
                    .containsExactlyInAnyOrder(a.name(), b.name()));
      }
      assertThat(c.namespace().run("nft", "list tables").output()).doesNotContain("dead-pods");

      c.host().join();
      awaitServers(a, b, c);
      assertThat(held.cut()).isZero();
    } finally {
      flows.forEach(DatagramSocket::close);
      c.host().join();
      lab.controlPlane().start();
    }
  }

  @Test
  @Order(5)
  void announcingNodeDiesWithTheApiServer_aClientWithFixedNeighborsIsServed() {
    pinNeighbors();
    lab.controlPlane().stop();
    try {
      lab.powerOff(a);
      awaitServers(b, c);
    } finally {
      lab.controlPlane().start();
      lab.powerOn(a);
      cluster.expect().awaitMembers(3);
    }
  }

  /** The switch drops the beacons, so the node is as alone as the first one after a power cut. */
  @Test
  @Order(6)
  void nodeThatStartsWithoutRulesOrPeers_acceptsTheVirtualMac_butAnnouncesItsOwn() {
    pinNeighbors();
    Namespace lan = lab.lan().namespace();
    lan.run(
            "nft",
            "add table bridge alone; add chain bridge alone c { type filter hook forward priority 0; }; add rule bridge alone c ether type 0x88b5 drop")
        .orThrow("nft");
    try {
      lab.speaker(a).kill();
      a.namespace().run("nft", "delete table netdev herald-mac").orThrow("nft");
      lab.speaker(a).start();
      BOTH.forEach(address -> awaitMac(address, a.host().addresses().mac()));
      awaitServers(a, b, c);
    } finally {
      lan.run("nft", "delete table bridge alone");
    }
  }

  /**
   * Imitates Cilium without kube-proxy: the nodes have its interface and its agent's health port,
   * and kube-proxy's ports are closed. The lab's rules stay when kube-proxy stops, and stand for
   * Cilium's translation.
   */
  @Test
  @Order(7)
  void ciliumReplacesKubeProxy_pingAndVirtualMacsWork_andOnlyADeadAgentIsAProblem() {
    List<HttpServer> agents = new ArrayList<>();
    lab.kubectl("annotate", "service", "open", "herald.io/spread=true").orThrow("kubectl");
    try {
      for (Node node : lab.nodes()) {
        node.namespace().ip("link add cilium_host type veth peer name cilium_net");
        agents.add(node.namespace().call(ServedRulesIT::startAgent));
        lab.software(node).stop(NodeSoftware.KUBE_PROXY);
        lab.speaker(node).kill();
        node.namespace().run("nft", "delete table inet herald-ping").orThrow("nft");
      }
      lab.nodes().forEach(node -> lab.speaker(node).start());
      cluster.expect().awaitMembers(3);
      cluster.expect().awaitReady();
      eventually(
          () ->
              assertThat(lab.api().get("v1", "Service", "default", "open").orElseThrow().toString())
                  .contains("cannot spread: an eBPF data plane replaces kube-proxy"));
      // The allocator's plan has arrived, so the speakers would probe by now.
      String counting =
          """
          add table netdev cilium
          add chain netdev cilium c { type filter hook ingress device eth0 priority -10; }
          add rule netdev cilium c ip daddr %s counter drop
          add rule netdev cilium c ip saddr 198.19.255.254 counter drop
          """;
      var api = lab.api().get("v1", "Service", "default", "kubernetes").orElseThrow();
      b.namespace()
          .run("nft", counting.formatted(Json.text(api, "spec", "clusterIP")))
          .orThrow("nft");
      await()
          .during(Duration.ofSeconds(3))
          .atMost(Duration.ofSeconds(15))
          .untilAsserted(
              () ->
                  assertThat(b.namespace().run("nft", "list table netdev cilium").orThrow("nft"))
                      .doesNotContainPattern("packets [1-9]"));

      pinNeighbors();
      OPEN.forEach(
          address -> eventually(() -> assertThat(ping(address)).contains("3 received, 0%")));
      awaitServers(a, b, c);
      for (Node node : lab.nodes()) {
        eventually(
            () ->
                assertThat(SpeakerExpectations.ask(node, "/metrics", Duration.ofSeconds(10)))
                    .containsPattern("(?m)^herald_spread_problem 0")
                    .doesNotContainPattern("herald_problems.*(Rules|Probes|Proxy|Cilium|Agent)"));
      }

      agents.get(lab.nodes().indexOf(c)).stop(0);
      eventually(
          () ->
              assertThat(SpeakerExpectations.ask(b, "/metrics"))
                  .contains("herald_service_proxy_down{failed_node=\"" + c + "\"} 1"));
    } finally {
      b.namespace().run("nft", "delete table netdev cilium");
      lab.kubectl("annotate", "service", "open", "herald.io/spread-");
      for (Node node : lab.nodes()) {
        lab.software(node).start(NodeSoftware.KUBE_PROXY);
        node.namespace().run("ip", "link", "delete", "cilium_host");
      }
      agents.forEach(agent -> agent.stop(0));
    }
  }

  /** Serves the health port of Cilium's agent in the calling thread's network namespace. */
  private static HttpServer startAgent() throws IOException {
    var agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9879), 0);
    agent.createContext(
        "/healthz",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    agent.start();
    return agent;
  }

  /** This test runs last, because its changes are not undone. */
  @Test
  @Order(8)
  void bridgedNode_takesTheMacOver() {
    pinNeighbors();
    lab.kubectl(
            "patch",
            "service",
            "open",
            "--type=merge",
            "-p",
            "{\"spec\":{\"externalTrafficPolicy\":\"Local\"}}")
        .orThrow("kubectl");
    b.namespace()
        .run("env", "N=12", "sh", "-ec", SpreadNodeKindsIT.BRIDGE.replace(":01:$N", ":00:$N"))
        .orThrow("the bridge");
    moveTo(b);

    awaitServers(b);
    OPEN.forEach(address -> assertThat(ping(address)).contains("3 received, 0%"));

    // Containers and virtual machines add and remove ports all the time.
    Supplier<String> rules =
        () -> b.namespace().run("nft", "list table netdev herald-mac").orThrow("nft");
    b.namespace().ip("link add veth-vm master br0 type veth peer name veth-guest");
    eventually(() -> assertThat(rules.get()).contains("veth-vm"));
    b.namespace().ip("link delete veth-vm");
    eventually(() -> assertThat(rules.get()).doesNotContain("veth-vm"));
    awaitServers(b);
  }

  private static void moveTo(Node node) {
    lab.kubectl(
            "annotate",
            "--overwrite",
            "service",
            "open",
            "restricted",
            "herald.io/preferred-node=" + node)
        .orThrow("kubectl");
    eventually(
        () -> assertThat(lab.announcers(BOTH).values()).hasSameSizeAs(BOTH).containsOnly(node));
  }

  private static void awaitServers(Node... nodes) {
    List<String> names = Stream.of(nodes).map(Node::name).toList();
    for (String address : OPEN) {
      for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
        eventually(
            () ->
                assertThat(clients.servers(address, protocol))
                    .as("%s %s", protocol, address)
                    .hasSameElementsAs(names));
      }
    }
  }

  private static void awaitCondition(String text) {
    eventually(
        () ->
            assertThat(
                    lab.api()
                        .get("v1", "Service", "default", "open")
                        .orElseThrow()
                        .path("status")
                        .findParents("type"))
                .filteredOn(each -> Json.text(each, "type").equals("VirtualMAC"))
                .asString()
                .contains(text));
  }

  private static void awaitMac(String address, String mac) {
    eventually(
        () ->
            assertThat(lab.client().whoHas(address, Cluster.GLANCE))
                .matches(seen -> seen.answerers() == 1 && seen.answerer().equals(mac), mac));
  }

  private static void pinNeighbors() {
    for (String address : BOTH) {
      awaitMac(address, virtualMac(address));
      client.ip(
          "neigh replace %s lladdr %s dev eth0 nud permanent"
              .formatted(address, virtualMac(address)));
    }
  }

  private static String virtualMac(String address) {
    return VirtualMacUse.macOf(IpAddress.parse(address)).toString();
  }

  private static String ping(String address, String... options) {
    return client
        .run(
            Stream.concat(
                    Stream.of("ping", "-n", "-c3", "-i0.1", "-W1", address), Stream.of(options))
                .toArray(String[]::new))
        .output();
  }

  private static void eventually(Runnable assertion) {
    await().atMost(Cluster.WAIT_TIMEOUT).untilAsserted(assertion::run);
  }
}
