package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.onepod.OnePod;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what the clients of an application with one pod notice, in both IP families. The pod starts
 * on node c. Herald places one of its Services, and the other is pinned to node a. The order groups
 * the tests by the installation that they need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OnePodIT extends TrafficFixture {
  private static final String SERVICES = "/api/v1/namespaces/default/services/";
  private static final List<Kind> CLIENTS = List.of(Kind.TALKING, Kind.LISTENING);

  /** How long the Service must answer again before the first packet of a listening client. */
  private static final Duration RESET_DELAY = Duration.ofSeconds(5);

  /** An address that waits to follow its pods has done so after this time. */
  private static final Duration FOLLOWING = Duration.ofSeconds(20);

  private final OnePod application;
  private List<String> placed = List.of();
  private List<String> pinned = List.of();

  OnePodIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    application = new OnePod(herald.api(), cluster.nodes());
  }

  @Test
  @Order(1)
  @Tag("gate")
  void podsNodeReboots_everyConnectionIsReset_andTheAddressReturns() {
    reboot(8);
  }

  @Test
  @Order(1)
  void podsNodeIsOffForLong_everyConnectionIsReset_andTheAddressReturns() {
    reboot(30);
  }

  private void reboot(int seconds) {
    start();
    try (var clients = open(both(), CLIENTS)) {
      long off = c.powerOff();
      if (seconds == 30) {
        assertCommandsNameTheDeadNode();
      }
      Sleep.until(off + Duration.ofSeconds(seconds).toNanos());
      c.powerOn();
      assertAllReset("the pod's node is off for " + seconds + " s", clients);
    }
    awaitSettled();
  }

  /**
   * The client keeps sending to the rebooting node, as it does if no other node can take over. Its
   * retransmissions then arrive before the speaker runs, and while kube-proxy lists the old pod.
   */
  @Test
  @Order(1)
  void packetsReachTheRebootedNodeBeforeItsSpeaker_everyConnectionIsReset() {
    start();
    var client = cluster.clientHost().namespace();
    var neighbor =
        "neigh replace %s lladdr " + c.host().addresses().mac() + " dev eth0 nud permanent";
    var software = cluster.machine(c);
    placed.forEach(address -> client.ip(neighbor.formatted(address)));
    try (var clients = open(placed, CLIENTS)) {
      reboot(c, Duration.ofSeconds(1));
      // The kubelet starts late, so that the retransmission after 13 s comes before its report.
      // It is stopped repeatedly, because the boot itself starts every program.
      for (int i = 0; i < 30; i++) {
        software.stop("kubelet");
        Sleep.during(Duration.ofMillis(500));
      }
      software.start("kubelet");
      assertAllReset("clients send to the rebooting node", clients);
    } finally {
      software.start("kubelet");
      placed.forEach(address -> client.run("ip", "neigh", "delete", address, "dev", "eth0"));
    }
  }

  private void assertCommandsNameTheDeadNode() {
    var message = "all its pods are on nodes that are down: " + c;
    await()
        .untilAsserted(
            () -> {
              var explain = terminal.run("bin/herald explain " + OnePod.PINNED);
              assertThat(explain.output()).contains(message);
              assertThat(explain.succeeded()).isFalse();
            });
    assertThat(terminal.run("bin/herald doctor").output()).contains(message);
  }

  /** Kubernetes marks the pod as not ready after about 50 s, and it is ready again afterwards. */
  @Test
  @Order(2)
  void podsNodeIsPausedUntilKubernetesNotices_noConnectionBreaks() {
    start();
    try (var clients = open(both(), CLIENTS)) {
      pause(c, Duration.ofSeconds(70));
      assertThat(endings(clients.finish())).containsOnly(Ending.FINISHED);
    }
  }

  /** The switch passes only the traffic between the other nodes and the silent node's pods. */
  @Test
  @Order(2)
  void silentNodesPodStaysReachable_standbyServesNewConnections_andResetsTheOldOnes() {
    start();
    try (var clients = open(placed, CLIENTS)) {
      var pods = AddressPlan.podNetwork(c.number());
      Stream.of(a, b).forEach(node -> pinNeighbor(node, c, "replace"));
      Stream.of(a, b).forEach(node -> pinNeighbor(c, node, "replace"));
      var rules =
          """
          ip saddr %1$s accept; ip daddr %1$s accept; ip6 saddr %2$s accept; ip6 daddr %2$s accept
          iifname %3$s drop; oifname %3$s drop\
          """
              .formatted(pods.ipv4(), pods.ipv6(), c);
      onSwitch(rules);
      await().until(() -> herald.awaitAnnouncer(placed.get(0)) != c);
      assertAllReset("the silent node's pod stays reachable", clients);
    } finally {
      Stream.of(a, b).forEach(node -> pinNeighbor(node, c, "del"));
      Stream.of(a, b).forEach(node -> pinNeighbor(c, node, "del"));
    }
  }

  private static void pinNeighbor(Node node, Node other, String verb) {
    var addresses = other.host().addresses();
    for (var address : List.of(addresses.ipv4(), addresses.ipv6())) {
      node.namespace()
          .ip("neigh %s %s lladdr %s dev eth0".formatted(verb, address, addresses.mac()));
    }
  }

  @Test
  @Order(3)
  void fiveServices_followTheirPod_unlessClientsWouldNotice() {
    start();
    herald.kubectl("delete service " + OnePod.PINNED);
    var addresses = new ArrayList<>(placed);
    addresses.addAll(service("tcp", "ports: [{port: 80}]"));
    addresses.addAll(service("other-port", "ports: [{port: 7}]"));
    var plainTcp = List.copyOf(addresses);
    var sensitive = new ArrayList<>(service("udp", "ports: [{port: 7, protocol: UDP}]"));
    sensitive.addAll(service("affinity", "ports: [{port: 80}], sessionAffinity: ClientIP"));
    addresses.addAll(sensitive);
    awaitOwner(addresses, c);
    assertThat(command("explain tcp"))
        .containsPattern(c + " +yes +it is preferred, because all pods are there");

    herald.kubectl("cordon " + c);
    command("rebalance");
    Sleep.during(FOLLOWING);
    assertThat(cluster.answerers().of(addresses).values())
        .as("after a cordon and rebalance")
        .containsOnly(c);
    herald.kubectl("uncordon " + c);

    replacePod("Recreate", a);
    awaitOwner(plainTcp, a);
    replacePod("RollingUpdate", b);
    awaitOwner(plainTcp, b);
    Sleep.during(FOLLOWING);
    assertThat(cluster.answerers().of(sensitive).values())
        .as("after two updates, whose new pods may have clients")
        .containsOnly(c);
    herald.kubectl("drain " + b + " --ignore-daemonsets --timeout=60s");
    awaitOwner(plainTcp, application.awaitNode());
  }

  @Test
  @Order(3)
  void anotherNodeIsDrainedAndRebooted_noClientNotices() {
    start();
    try (var clients = open(placed, List.of(Kind.values()))) {
      herald.kubectl("drain " + b + " --ignore-daemonsets --timeout=60s");
      b.powerOff();
      Sleep.during(Duration.ofSeconds(25));
      b.powerOn();
      workload.awaitSpeakers();
      assertThat(endings(clients.finish())).containsOnly(Ending.FINISHED);
    }
  }

  @Test
  @Order(3)
  void threeReplicasAreUpdated_noAddressMoves() {
    start();
    scaleOut(3, "{type: RollingUpdate}");
    assertUpdateMovesNothing(
        cluster.answerers().await(withTwoMoreServices(), TestCluster.WAIT_TIMEOUT));
  }

  /** Without a surge, the rollout briefly leaves one pod, and so does a pod that is not ready. */
  @Test
  @Order(3)
  void twoReplicasAreUpdated_orOneIsNotReady_noAddressMoves() {
    start();
    scaleOut(2, "{type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}");
    var addresses = withTwoMoreServices();
    var owners = cluster.answerers().await(addresses, TestCluster.WAIT_TIMEOUT);
    try (var clients = open(addresses, List.of(Kind.LISTENING))) {
      terminal.run("curl -s -m 5 http://" + placed.get(0) + "/busy/25");
      Sleep.during(Duration.ofSeconds(30));
      assertThat(endings(clients.finish())).containsOnly(Ending.FINISHED);
    }
    assertUpdateMovesNothing(owners);
  }

  private void scaleOut(int replicas, String strategy) {
    patchDeployment(
        """
        replicas: %d, strategy: %s,
        template: {spec: {affinity: null, topologySpreadConstraints: [{
          maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule,
          matchLabelKeys: [pod-template-hash], labelSelector: {matchLabels: {app: one-pod}}}]}}\
        """
            .formatted(replicas, strategy));
  }

  private List<String> withTwoMoreServices() {
    var addresses = new ArrayList<>(placed);
    addresses.addAll(service("second", "ports: [{name: web, port: 80}, {name: echo, port: 7}]"));
    addresses.addAll(service("third", "ports: [{name: web, port: 80}, {name: echo, port: 7}]"));
    return addresses;
  }

  private void assertUpdateMovesNothing(Map<String, Node> owners) {
    long begun = System.nanoTime();
    assertThat(cluster.answerers().await(owners.keySet(), TestCluster.WAIT_TIMEOUT))
        .isEqualTo(owners);
    herald.kubectl("rollout restart deployment/one-pod");
    herald.kubectl("rollout status deployment/one-pod --timeout=120s");
    assertThat(cluster.answerers().await(owners.keySet(), TestCluster.WAIT_TIMEOUT))
        .isEqualTo(owners);
    owners
        .keySet()
        .forEach(address -> assertThat(cluster.client().answers(address, begun).moves()).isZero());
  }

  @Test
  @Order(4)
  void podIsNotReady_streamsContinue_andTheOutageIsVisible() {
    start();
    var router = cluster.lan().plug("hop", cluster.addresses().bgpRouter(3));
    var far = cluster.lan().plug("far", cluster.addresses().bgpRouter(4));
    try {
      routeThrough(router, far);
      try (var near = open(both(), List.of(Kind.STREAMING));
          var routed = Clients.open(far, both(), List.of(Kind.STREAMING))) {
        assertThat(placed).allMatch(this::answersPing);
        long begun = System.nanoTime();
        terminal.run("curl -s -m 5 http://" + placed.get(0) + "/busy/85");
        herald.kubectl("wait service/one-pod --for=condition=Announced=false --timeout=90s");
        assertThat(placed).noneMatch(this::answersPing);
        assertThat(SpeakerExpectations.ask(c, "/metrics"))
            .doesNotContain("metallb_speaker_announced{");
        assertThat(SpeakerExpectations.ask(herald.allocator(), "/metrics"))
            .contains("herald_allocator_addresses_without_node{reason=\"NoEndpoints\"} 4");
        Sleep.until(begun + Duration.ofSeconds(75).toNanos());
        assertThat(cluster.answerers().of(placed).values()).containsExactly(c, c);

        assertThat(endings(near.finish())).containsOnly(Ending.FINISHED);
        assertThat(endings(routed.finish())).containsOnly(Ending.FINISHED);
        Figures.print(
            "the only pod is not ready for 80 s",
            "a byte a second, with pauses of at most %s on the LAN, and %s behind a router"
                .formatted(
                    Figures.seconds(near.longestPause()), Figures.seconds(routed.longestPause())));
      }
    } finally {
      Stream.of(router, far).forEach(cluster.lan()::remove);
    }
  }

  /** A router gets no confirmation from TCP, so it has to repeat its ARP and NDP requests. */
  private void routeThrough(Host router, Host client) {
    router
        .namespace()
        .sysctl(
            "ipv4/ip_forward",
            "1",
            "ipv6/conf/all/forwarding",
            "1",
            "ipv4/conf/all/send_redirects",
            "0",
            "ipv4/conf/eth0/send_redirects",
            "0");
    client.namespace().sysctl("ipv6/conf/eth0/accept_redirects", "0");
    for (var address : both()) {
      var via = address.contains(":") ? router.addresses().ipv6() : router.addresses().ipv4();
      client.namespace().ip("route add " + address + " via " + via);
    }
  }

  private boolean answersPing(String address) {
    return cluster.clientHost().namespace().run("ping", "-c", "2", "-W", "1", address).succeeded();
  }

  @Test
  @Order(5)
  void podIsRelabelled_keepsItsConnections_untilItsNodeReboots() {
    start();
    try (var first = open(both(), CLIENTS);
        var second = open(both(), List.of(Kind.LISTENING))) {
      herald.kubectl("label pods -l app=one-pod --overwrite app=debugged");
      application.awaitNode();
      Sleep.during(FOLLOWING);
      assertThat(endings(first.finish())).containsOnly(Ending.FINISHED);

      reboot(c, Duration.ofSeconds(8));
      assertAllReset("a relabelled pod's node reboots", second);
    }
  }

  @Test
  @Order(5)
  void nodeOfOneOfTwoPodsReboots_onlyThatPodsConnectionsAreReset() {
    start();
    herald.kubectl("cordon " + a + " " + c);
    patchDeployment("replicas: 2");
    herald.kubectl("uncordon " + a + " " + c);
    for (var address : pinned) {
      await().until(() -> herald.page(address, 80).equals(Optional.of(b.name())));
    }
    var outcomes = new ArrayList<Outcome>();
    try (var first = open(pinned, CLIENTS);
        var second = open(pinned, CLIENTS)) {
      reboot(c, Duration.ofSeconds(8));
      workload.awaitSpeakers();
      herald.kubectl("rollout status deployment/one-pod --timeout=120s");
      Stream.of(first, second)
          .forEach(clients -> clients.finish().values().forEach(outcomes::addAll));
    }
    assertThat(outcomes)
        .extracting(outcome -> outcome.node() + " " + outcome.ending())
        .containsOnly(b + " " + Ending.FINISHED, c + " " + Ending.RESET);
  }

  @Test
  @Order(6)
  void podsNodeCannotAnnounce_orServicesDisagree_anotherNodeServes() {
    start();
    try (var clients = open(placed, CLIENTS)) {
      var label =
          "label node "
              + c
              + " --overwrite node.kubernetes.io/exclude-from-external-load-balancers";
      try {
        herald.kubectl(label + "=true");
        await().until(() -> herald.awaitAnnouncer(placed.get(0)) != c);
        herald.kubectl(label + "=false");
        awaitOwner(placed, c);
      } finally {
        herald.kubectl(label.replace(" --overwrite", "") + "-");
      }

      herald.kubectl("cordon " + b + " " + c);
      herald.web("web", 1);
      herald.kubectl("uncordon " + b + " " + c);
      herald.kubectl("delete service web");
      var sharing =
          "annotations: {metallb.io/allow-shared-ip: key, metallb.io/loadBalancerIPs: '%s'}"
              .formatted(String.join(",", placed));
      herald.api().patch(SERVICES + OnePod.PLACED, Json.read("metadata: {" + sharing + "}"));
      herald.apply(
          """
          apiVersion: v1
          kind: Service
          metadata: {name: web, %s}
          spec: {type: LoadBalancer, ipFamilyPolicy: RequireDualStack, selector: {app: web}, ports: [{port: 81, targetPort: 80}]}
          """
              .formatted(sharing));
      placed.forEach(address -> herald.awaitPage(address, 81));
      Sleep.during(FOLLOWING);
      assertThat(cluster.answerers().of(placed).values()).containsExactly(c, c);
      assertThat(endings(clients.finish())).containsOnly(Ending.FINISHED);
    }
  }

  @Test
  @Order(9)
  void withoutRules_podsNodeReboots_everyConnectionIsReset() {
    herald.installAnew();
    create();
    awaitOwner(placed, c);
    herald.awaitStandbys(placed.get(0));
    try (var clients = open(placed, CLIENTS)) {
      reboot(c, Duration.ofSeconds(30));
      workload.awaitSpeakers();
      awaitOwner(placed, c);
      assertAllReset("without rules, the pod's node is off for 30 s", clients);
    }
    awaitOwner(placed, c);
  }

  private void start() {
    installWithTheNodeRules();
    create();
    awaitSettled();
  }

  private void create() {
    herald.pool("192.168.1.208/28", "'fd00:192:168:1::210/124'");
    herald.apply(OnePod.manifest(cluster.nodes()));
    assertThat(application.awaitNode()).isSameAs(c);
    placed = application.awaitAddresses(OnePod.PLACED);
    pinned = application.awaitAddresses(OnePod.PINNED);
  }

  private void awaitSettled() {
    workload.awaitSpeakers();
    workload.awaitRings();
    awaitOwner(placed, c);
    awaitOwner(pinned, a);
    both().forEach(herald::awaitStandbys);
    both().forEach(address -> cluster.clientHost().namespace().ip("neigh flush to " + address));
  }

  private List<String> both() {
    return Stream.concat(placed.stream(), pinned.stream()).toList();
  }

  private List<String> service(String name, String fields) {
    herald.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: %s}
        spec: {type: LoadBalancer, ipFamilyPolicy: RequireDualStack, selector: {app: one-pod}, %s}
        """
            .formatted(name, fields));
    return application.awaitAddresses(name);
  }

  private void replacePod(String strategy, Node node) {
    var others = workload.nodeNames().stream().filter(name -> !name.equals(node.name())).toList();
    // A taint steers the pod, because a cordon would move an address with a UDP port too.
    String taint = "taint nodes %s test=one-pod:NoSchedule".formatted(String.join(" ", others));
    herald.kubectl(taint);
    try {
      var patch = "spec: {strategy: {type: %s}, template: {metadata: {labels: {round: %1$s}}}}";
      cluster
          .kubectl("patch", "deployment/one-pod", "-p", patch.formatted(strategy))
          .orThrow("replacing the pod");
      herald.kubectl("rollout status deployment/one-pod --timeout=120s");
    } finally {
      herald.kubectl(taint + "-");
    }
  }

  private void patchDeployment(String fields) {
    herald
        .api()
        .patch(
            "/apis/apps/v1/namespaces/default/deployments/one-pod",
            Json.read("spec: {" + fields + "}"));
    herald.kubectl("rollout status deployment/one-pod --timeout=120s");
  }

  private void awaitOwner(List<String> addresses, Node node) {
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.answerers().of(addresses).values())
                    .as("the nodes of %s", addresses)
                    .containsExactlyElementsOf(Collections.nCopies(addresses.size(), node)));
  }

  private Clients open(List<String> addresses, List<Kind> kinds) {
    return Clients.open(cluster.clientHost(), addresses, kinds);
  }

  private static void reboot(Node node, Duration off) {
    Sleep.until(node.powerOff() + off.toNanos());
    node.powerOn();
  }

  private void pause(Node node, Duration time) {
    var join = Fault.DEAD_PORT.inject(cluster, node);
    var thaw = Fault.HUNG.inject(cluster, node);
    Sleep.during(time);
    join.run();
    thaw.run();
  }

  /** The figure shows whether the listening clients needed more than their first packet. */
  private static void assertAllReset(String what, Clients clients) {
    clients.awaitService();
    Sleep.during(RESET_DELAY);
    long asked = System.nanoTime();
    var outcomes = clients.finish();
    assertThat(endings(outcomes)).as("%s: %s", what, outcomes).containsOnly(Ending.RESET);
    long last =
        outcomes.entrySet().stream()
            .filter(group -> group.getKey().kind() == Kind.LISTENING)
            .flatMap(group -> group.getValue().stream())
            .mapToLong(outcome -> outcome.at() - asked)
            .max()
            .orElseThrow();
    Figures.print(
        what,
        "the listening clients were reset within " + Duration.ofNanos(last).toMillis() + " ms");
  }

  private static List<Ending> endings(Map<Clients.Group, List<Outcome>> outcomes) {
    return outcomes.values().stream().flatMap(List::stream).map(Outcome::ending).toList();
  }
}
