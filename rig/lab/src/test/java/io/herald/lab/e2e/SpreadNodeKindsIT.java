package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Workload;
import io.herald.lab.kubeproxy.Protocol;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On each kind of node, a spread Service serves the same clients as an ordinary one, and its
 * condition describes what they see. One spread Service is created before the node is reconfigured,
 * and one after.
 */
@NeedsRoot
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpreadNodeKindsIT {
  private static final Logger log = LoggerFactory.getLogger(SpreadNodeKindsIT.class);
  private static final String A = "k8s-master";
  private static final String B = "k8s-node";
  private static final String C = "k8s-node-2";
  private static final List<String> ALL = List.of(A, B, C);
  private static final int ORDINARY = 1;

  private static final String FIREWALL =
      """
     nft 'add table inet wall; add chain inet wall out { type filter hook output priority 0; }
     add rule inet wall out ct state != { new, established, related } meta l4proto %s drop'
     """;

  private static final String POD_ROUTES =
      """
      for i in 1 2; do
        ip route %1$s 10.244.$i.0/24 via 10.20.0.1$i
        ip route %1$s fd00:10:244:$i::/64 via fd00:10:20::1$i
      done
      """;

  private static final String POD_FIREWALL =
      """
      nft 'add table inet wall; add chain inet wall pods { type filter hook forward priority 0; }
      add rule inet wall pods ip daddr 10.244.0.0/16 drop
      add rule inet wall pods ip6 daddr fd00:10:244::/48 drop'
      """;

  /** Moves the LAN interface of host number $N to a bridge. */
  static final String BRIDGE =
      """
     ip link add br0 address 02:00:00:00:01:$N type bridge forward_delay 0 mcast_snooping 0
     sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
     ip link set br0 up; ip addr flush dev eth0; ip link set eth0 master br0
     ip addr add 192.168.1.$N/24 dev br0; ip addr add fd00:192:168:1::$N/64 dev br0 nodad
     ip route replace default via 192.168.1.1; ip route replace default via fd00:192:168:1::1
     """;

  private static Cluster cluster;
  private static RoutedClients clients;
  private static int lastService = ORDINARY;

  /**
   * A special node configuration, the nodes that then serve IPv4 clients, and a part of the
   * condition.
   */
  private record Kind(
      String name, Runnable begin, Runnable end, List<String> serving, String condition) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Kind> kinds() {
    return Stream.of(
        new Kind(
            "outgoing firewall",
            on(C, FIREWALL.formatted("udp")),
            on(C, "nft delete table inet wall"),
            List.of(A, B),
            "outgoing firewall of " + C),
        new Kind(
            "outgoing firewall on the announcing node",
            on(A, FIREWALL.formatted("{ tcp, udp }")),
            on(A, "nft delete table inet wall"),
            List.of(A),
            "outgoing firewall of " + A),
        new Kind(
            "missing route",
            on(C, "ip route del default; ip -6 route del default"),
            on(
                C,
                "ip route add default via 192.168.1.1; ip route add default via fd00:192:168:1::1"),
            List.of(A, B),
            C + " has no default route"),
        // A strict rp_filter would apply the rule to the requests too, and drop them.
        new Kind(
            "policy route",
            on(
                C,
                "sysctl -w net.ipv4.conf.eth0.rp_filter=2; ip route add default via 10.20.0.2 table 8; ip rule add sport 80 table 8"),
            on(C, "ip rule del table 8; sysctl -w net.ipv4.conf.eth0.rp_filter=1"),
            List.of(A, B),
            C + " does not route replies through eth0"),
        new Kind(
            "strict rp_filter",
            on(
                C,
                "ip route replace default via 10.20.0.2; sysctl -w net.ipv4.conf.eth0.rp_filter=1"),
            on(
                C,
                "ip route replace default via 192.168.1.1; sysctl -w net.ipv4.conf.eth0.rp_filter=0"),
            List.of(A, B),
            "rp_filter"),
        new Kind(
            "second interface without an address",
            SpreadNodeKindsIT::addSecondInterface,
            on(A, "ip link del eth2"),
            List.of(A),
            A + " announces on eth2"),
        new Kind(
            "address held by a node",
            on(A, "for i in $(seq 2 40); do ip addr add 10.30.0.$i/32 dev lo label lo:held; done"),
            on(A, "ip addr flush dev lo label lo:held"),
            List.of(A),
            A + " has 10.30.0."),
        new Kind(
            "selectors",
            () -> advertiseFrom(List.of(A, C)),
            () -> advertiseFrom(ALL),
            List.of(A, C),
            "PathVerified"),
        // This row comes last, because its change is not undone.
        new Kind(
            "bridge",
            () -> ALL.forEach(node -> on(node, BRIDGE).run()),
            () -> {},
            ALL,
            "PathVerified"));
  }

  @BeforeAll
  static void start() {
    cluster =
        Cluster.start(
            LabOptions.defaults()
                .withNodes(3)
                .withClusterNetwork(true)
                .withSpeakerEnvironment(Map.of("HERALD_SPREAD_ENABLED", "true")));
    clients = new RoutedClients(cluster.lab());
    cluster.lab().api().delete("v1", "ConfigMap", Cluster.HERALD, "config");
    cluster
        .lab()
        .clientHost()
        .namespace()
        .ip("route add 10.30.0.0/24 dev eth0 metric 10", "route add fd00:30::/64 dev eth0");
    cluster.configure(
        """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: far, namespace: herald-system}
      spec: {addresses: [10.30.0.0/24, "fd00:30::/112"]}
      """);
    advertiseFrom(ALL);
    new Workload(cluster.lab()).pods(Cluster.WAIT_TIMEOUT);
    createService(ORDINARY);
    createService(++lastService);
  }

  @AfterAll
  static void stop() throws IOException {
    try {
      cluster.keepLogs("SpreadNodeKindsIT");
    } finally {
      cluster.close();
    }
  }

  /** The node keeps its own connections too, which continue after the repair. */
  @ParameterizedTest
  @Order(1)
  @CsvSource({"routes, 'app: web', 50", "firewall, 'bench/node: k8s-master', 51"})
  void nodeWithABrokenPodNetwork_losesItsShare_untilItIsRepaired(
      String fault, String selector, int service) throws IOException {
    boolean routes = fault.equals("routes");
    cluster.addHopToPods();
    createService(service, "Cluster", selector);
    awaitShareOfC(service, true);
    try (var held =
        HeldConnections.open(cluster.lab().clientHost(), "10.30.0." + service, Workload.TCP_PORT)) {
      long begun = System.nanoTime();
      on(C, routes ? POD_ROUTES.formatted("del") : POD_FIREWALL).run();
      try {
        awaitShareOfC(service, false);
        log.warn("{}, share lost: {} ms", fault, (System.nanoTime() - begun) / 1_000_000);
      } finally {
        begun = System.nanoTime();
        on(C, routes ? POD_ROUTES.formatted("add") : "nft delete table inet wall").run();
      }
      awaitShareOfC(service, true);
      log.warn("{}, share regained: {} ms", fault, (System.nanoTime() - begun) / 1_000_000);
      assertThat(held.cut()).isZero();
    } finally {
      cluster.lab().api().delete("v1", "Service", "default", "s" + service);
    }
  }

  /** Waits until all requests are answered, and the node either forwards some or is left out. */
  private static void awaitShareOfC(int service, boolean hasShare) {
    await()
        .atMost(Cluster.WAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              String status =
                  cluster
                      .lab()
                      .api()
                      .get("v1", "Service", "default", "s" + service)
                      .orElseThrow()
                      .path("status")
                      .toString();
              assertThat(status).contains("connections are spread");
              assertThat(status.contains("pod network of " + C)).as(status).isEqualTo(!hasShare);
              for (String address : List.of("10.30.0." + service, "fd00:30::" + service)) {
                long before = connectionsOfC(address);
                assertThat(clients.servers(address, Protocol.TCP)).isSubsetOf(ALL);
                assertThat(connectionsOfC(address) > before).as(address).isEqualTo(hasShare);
              }
            });
  }

  private static long connectionsOfC(String address) {
    String family = address.contains(":") ? "ipv6" : "ipv4";
    return cluster
        .lab()
        .node(C)
        .namespace()
        .run("conntrack", "-L", "-f", family, "-d", address)
        .orThrow("conntrack")
        .lines()
        .filter(line -> line.contains("src=10.77.") || line.contains("src=fd00:77:"))
        .count();
  }

  @ParameterizedTest
  @Order(2)
  @MethodSource("kinds")
  void spreadService_servesWhatAnOrdinaryOneServes(Kind kind) {
    int older = lastService;
    awaitState(older, ALL, "PathVerified");
    long begun = System.nanoTime();
    kind.begin().run();
    try {
      createService(++lastService);
      for (int service : List.of(older, lastService)) {
        awaitState(service, kind.serving(), kind.condition());
        log.warn(
            "{}, {} Service: {} ms",
            kind,
            service == older ? "older" : "newer",
            (System.nanoTime() - begun) / 1_000_000);
      }
    } finally {
      kind.end().run();
      cluster.lab().api().delete("v1", "Service", "default", "s" + older);
    }
  }

  private static void awaitState(int service, List<String> serving, String text) {
    await()
        .atMost(Cluster.WAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              JsonNode status =
                  cluster
                      .lab()
                      .api()
                      .get("v1", "Service", "default", "s" + service)
                      .orElseThrow()
                      .path("status");
              assertThat(status.findParents("type"))
                  .filteredOn(each -> Json.text(each, "type").equals("Spread"))
                  .singleElement()
                  .asString()
                  .contains(text, serving.size() > 1 ? "True" : "False");
              for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
                assertThat(clients.servers("10.30.0." + ORDINARY, protocol)).containsExactly(A);
                assertThat(clients.servers("10.30.0." + service, protocol))
                    .as("%s %s", protocol, status)
                    .hasSameElementsAs(serving);
                assertThat(clients.servers("fd00:30::" + service, protocol))
                    .as("%s %s", protocol, status)
                    .containsAll(serving)
                    .isSubsetOf(ALL);
              }
            });
  }

  private static Runnable on(String name, String script) {
    return () -> {
      Node node = cluster.lab().node(name);
      node.namespace()
          .run("env", "N=" + (11 + ALL.indexOf(name)), "sh", "-ec", script)
          .orThrow(script);
    };
  }

  private static void addSecondInterface() {
    Namespace client = cluster.lab().clientHost().namespace();
    cluster
        .lab()
        .node(A)
        .namespace()
        .ip("link add eth2 type veth peer name eth2 netns " + client.name(), "link set eth2 up");
    for (Namespace host : List.of(client, cluster.lab().node(A).namespace())) {
      host.sysctl(
          "ipv4/conf/all/rp_filter",
          "0",
          "ipv4/conf/eth0/rp_filter",
          "0",
          "ipv4/conf/eth2/rp_filter",
          "0");
    }
    client.ip("link set eth2 up", "addr add 10.30.0.254/24 dev eth2");
  }

  private static void advertiseFrom(List<String> nodes) {
    cluster.configure(
        """
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: far, namespace: herald-system}
      spec:
        interfaces: [eth0, eth2, br0]
        nodeSelectors: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: %s}]}]
      """
            .formatted(nodes));
  }

  private static void createService(int number) {
    createService(number, "Local", "app: web");
  }

  private static void createService(int number, String policy, String selector) {
    cluster.configure(
        """
      apiVersion: v1
      kind: Service
      metadata:
        name: s%1$d
        namespace: default
        annotations:
          metallb.io/loadBalancerIPs: "10.30.0.%1$d,fd00:30::%1$d"
          herald.io/preferred-node: %2$s
          herald.io/spread: "%3$s"
      spec:
        type: LoadBalancer
        externalTrafficPolicy: %4$s
        ipFamilyPolicy: RequireDualStack
        selector: {%5$s}
        ports: [{name: web, port: 80}, {name: echo, port: 7, protocol: UDP}]
      """
            .formatted(number, A, number != ORDINARY, policy, selector));
  }
}
