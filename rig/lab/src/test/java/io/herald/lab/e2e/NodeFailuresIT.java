package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.ServiceUsers;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.cli.Orders;
import io.herald.lab.fault.Fault;
import io.herald.lab.fault.NetworkPolicies;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport.Stretch;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node that fails while its kernel runs loses its addresses, and one that only looks failed keeps
 * them. This tests the outcome; {@code bin/bench node-failures} measures the time.
 */
@InLab
class NodeFailuresIT {
  /** Less than the 50 s after which Kubernetes notices a silent node by itself. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /** A node that began to answer late counts as proof that a Service works only after 90 s. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(150);

  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: web-%1$s, namespace: default, labels: {app: web}}
      spec: {nodeName: %1$s, containers: [{name: web, image: nginx}]}
      """;

  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: default}
      spec:
        type: LoadBalancer
        externalTrafficPolicy: %s
        ipFamilyPolicy: SingleStack
        ipFamilies: [%s]
        selector: {app: web}
        ports: [{port: %d, targetPort: 80}]
      """;

  private static final String NAMED_SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata:
        name: %s
        namespace: default
        annotations: {herald.io/preferred-node: "%s", herald.io/probe: "true"}
      spec:
        type: LoadBalancer
        sessionAffinity: %s
        selector: {app: web}
        ports: [{port: %d, targetPort: 80}]
      """;

  /**
   * Only probes that were answered before can count as lost, and the test cannot observe the first
   * answers.
   */
  private static final int FIRST_PROBES_SECONDS = 4;

  /**
   * The allocator assumes that it learns of a dead kube-proxy up to this late. It counts the rules
   * of a Service that was created in that time as outdated, so a test must let its Service grow
   * older first.
   */
  private static final Duration PROXY_DETECTION_TIME = Duration.ofSeconds(8);

  /** Five times Akka's default backlog. */
  private static final int MANY_CONNECTIONS = 500;

  private static final int CONNECT_TIMEOUT_MILLIS = 5000;

  private final Cluster cluster;
  private final Lab lab;

  NodeFailuresIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @AfterEach
  void deletePods() {
    lab.nodes().forEach(node -> lab.api().delete("v1", "Pod", "default", "web-" + node));
  }

  @ParameterizedTest
  @CsvSource({
    "STOPPED, Cluster, IPv4, true",
    "HUNG, Cluster, IPv4, true",
    "NO_RULES, Cluster, IPv4, false",
    "NO_RULES, Local, IPv6, false",
  })
  void announcingNodeFails_anotherServes_andKeepsTheAddress(
      Fault fault, String policy, String family, boolean podsAreDead) {
    var address = serve(cluster, policy, family);
    var owner = lab.awaitAnnouncer(address, TIMEOUT);
    Node successor;
    // Without its rules, the owner would keep serving by routing to the last test's announcer.
    owner.host().namespace().ip("neigh replace " + address + " dev eth0 nud failed");
    var undo = fault.inject(lab, owner);
    try {
      successor = awaitSuccessor(cluster, address, owner);
      if (podsAreDead) {
        Lab.poll(
            "Herald to mark the pod on " + owner,
            TIMEOUT,
            () -> Optional.of(pod(owner)).filter(NodeFailuresIT::isMarkedByHerald));
      }
      ServiceUsers.awaitNoLoss(cluster.client(), address, Cluster.PORT, TIMEOUT);
      assertThat(lab.nodes())
          .filteredOn(node -> isMarkedByHerald(pod(node)))
          .isEqualTo(podsAreDead ? List.of(owner) : List.of());
    } finally {
      undo.run();
    }
    awaitHealthy(cluster, address);
    assertThat(cluster.assertOneAnswerer(address)).isEqualTo(successor);
  }

  @Test
  @Tag("gate")
  void announcingNodeOfAUdpServiceLosesItsRules_anotherAnswers_andTheNodeRecovers() {
    cluster.configure(POD.formatted(lab.nodes().get(0)));
    cluster.configure(
        SERVICE.formatted("Cluster", "IPv4", Cluster.PORT).replace("80}", "80, protocol: UDP}"));
    var address =
        Lab.poll("an address", TIMEOUT, () -> cluster.ingress("web").stream().findFirst());
    awaitHealthy(cluster, address);
    var owner = lab.awaitAnnouncer(address, TIMEOUT);

    var undo = Fault.NO_RULES.inject(lab, owner);
    try {
      Lab.poll(
          "another announcer", TIMEOUT, () -> lab.announcer(address).filter(node -> node != owner));
    } finally {
      undo.run();
    }

    awaitHealthy(cluster, address);
  }

  @Test
  void networkPolicyOfAService_isReported_andMovesNoAddressWithoutTheNodeRules()
      throws InterruptedException {
    var podNode = lab.nodes().get(1);
    var owner = lab.nodes().get(2);
    cluster.configure(POD.formatted(podNode));
    var address = serveOn(owner, "web", "None");
    // Session affinity prevents this Service from being probed.
    var other = serveOn(owner, "other", "ClientIP");
    TimeUnit.SECONDS.sleep(FIRST_PROBES_SECONDS);

    var undo = NetworkPolicies.admitOnlyTheLan(podNode, Json.text(pod(podNode), "status", "podIP"));
    try {
      var problem =
          Lab.poll(
              "NotForwarded",
              REPORT_TIMEOUT,
              () -> lab.nodes().stream().flatMap(node -> notForwarded(node).stream()).findFirst());

      assertThat(Json.text(problem, "subject")).isEqualTo(address);
      assertThat(lab.awaitAnnouncer(address, TIMEOUT)).isEqualTo(owner);
      assertThat(lab.awaitAnnouncer(other, TIMEOUT)).isEqualTo(owner);
      assertThat(Json.read(SpeakerExpectations.ask(owner, "/state")).path("failedNodes")).isEmpty();
    } finally {
      undo.run();
    }
  }

  /** The client has the first node's MAC address, and only a gratuitous frame can replace it. */
  @ParameterizedTest
  @CsvSource({"IPv4", "IPv6"})
  void onlyPodMovesToANodeWhoseSpeakerIsDown_addressWithPolicyLocalFollows(String family) {
    var first = lab.nodes().get(1);
    var second = lab.nodes().get(2);
    cluster.configure(POD.formatted(first));
    cluster.configure(SERVICE.formatted("Local", family, Cluster.PORT));
    var address = cluster.serve("web");
    cluster.expect().awaitPage(address, Cluster.PORT);
    var client = lab.clientHost().namespace();
    try {
      var logged = reportsOfMissing(second);
      lab.speaker(second).kill();
      Lab.poll(
          "the allocator to miss the speaker",
          TIMEOUT,
          () -> Optional.of(reportsOfMissing(second)).filter(count -> count > logged));
      cluster.configure(POD.formatted(second));
      lab.api().delete("v1", "Pod", "default", "web-" + first);

      Lab.poll(
          "the client to learn the MAC address of " + second,
          TIMEOUT,
          () ->
              Optional.of(client.run("ip", "neigh", "show", address).output())
                  .filter(entry -> entry.contains(second.host().addresses().mac())));
      cluster.expect().awaitPage(address, Cluster.PORT);
    } finally {
      lab.speaker(second).start();
    }
    assertThat(cluster.awaitOneAnswerer(address)).isEqualTo(second);
  }

  private long reportsOfMissing(Node missing) {
    return lab.nodes().stream()
        .flatMap(node -> cluster.log(node).lines())
        .filter(line -> line.contains("unreachable speakers keep") && line.contains(missing.name()))
        .count();
  }

  @Test
  void serviceThatHasNeverAnsweredThroughItsOwner_isReported_andItsAddressStays() {
    var other = lab.nodes().get(1);
    var owner = lab.nodes().get(2);
    cluster.configure(POD.formatted(other));
    cluster.configure(POD.formatted(owner));
    var deafPod =
        Lab.poll(
            "the pod's address",
            TIMEOUT,
            () ->
                Optional.of(Json.text(pod(owner), "status", "podIP")).filter(ip -> !ip.isEmpty()));
    var service = NAMED_SERVICE + "  externalTrafficPolicy: Local\n";
    var undo = NetworkPolicies.denyAll(owner, deafPod);
    String address;
    try {
      cluster.configure(service.formatted("web", owner, "None", Cluster.PORT));
      address = Lab.poll("an address", TIMEOUT, () -> cluster.ingress("web").stream().findFirst());
      Lab.poll("the owner", TIMEOUT, () -> lab.announcer(address).filter(owner::equals));
      cluster.configure(service.formatted("web", "", "None", Cluster.PORT));

      var problem = Lab.poll("NotForwarded", REPORT_TIMEOUT, () -> notForwarded(owner));

      assertThat(Json.text(problem, "subject")).isEqualTo(address);
      assertThat(Json.text(problem, "message"))
          .contains("default/web", "through %s, but not through %s,".formatted(other, owner));
      assertThat(lab.awaitAnnouncer(address, TIMEOUT)).isEqualTo(owner);
    } finally {
      undo.run();
    }
    Lab.poll(
        "the problem to end",
        TIMEOUT,
        () -> Optional.of(notForwarded(owner)).filter(Optional::isEmpty));
    cluster.expect().awaitPage(address, Cluster.PORT);
    assertThat(lab.awaitAnnouncer(address, TIMEOUT)).isEqualTo(owner);
  }

  private static Optional<JsonNode> notForwarded(Node node) {
    return Json.read(SpeakerExpectations.ask(node, "/state"))
        .path("problems")
        .findParents("code")
        .stream()
        .filter(problem -> Json.text(problem, "code").equals("NotForwarded"))
        .findFirst();
  }

  @Test
  void kubeProxyDiesWithItsRulesInPlace_itsNodeKeepsItsAddresses_andGetsNoNewOnes() {
    var address = serve(cluster, "Cluster", "IPv4");
    var owner = lab.awaitAnnouncer(address, TIMEOUT);
    lab.nodes().forEach(node -> awaitKubeProxy(node, "healthy"));

    lab.software(owner).stop(NodeSoftware.KUBE_PROXY);
    try {
      // An earlier test may have left the same event.
      awaitKubeProxy(owner, "down");
      cluster.expect().awaitEvent("default", owner.name(), "KubeProxyDown");
      cluster.configure(NAMED_SERVICE.formatted("new", owner, "None", Cluster.PORT));

      assertThat(lab.awaitAnnouncer(cluster.serve("new"), TIMEOUT)).isNotEqualTo(owner);
      assertThat(lab.awaitAnnouncer(address, TIMEOUT)).isEqualTo(owner);
    } finally {
      lab.software(owner).start(NodeSoftware.KUBE_PROXY);
    }
  }

  /** The faults share one test, because they need a separate lab. */
  @Test
  void announcingNodeLosesOneOfTwoNetworks_anotherServes() throws IOException {
    try (var own = Cluster.start(LabOptions.defaults().withNodes(3).withClusterNetwork(true))) {
      try {
        var address = serve(own, "Cluster", "IPv4");
        for (var fault : List.of(Fault.DEAD_PORT, Fault.CLUSTER_UNPLUGGED)) {
          awaitHealthy(own, address);
          var owner = own.awaitOneAnswerer(address);
          var undo = fault.inject(own.lab(), owner);
          assertThat(awaitSuccessor(own, address, owner)).as("%s", fault).isNotEqualTo(owner);
          undo.run();
        }
      } catch (RuntimeException | AssertionError e) {
        own.keepLogs("NodeFailuresIT.twoNetworks");
        throw e;
      }
    }
  }

  /**
   * Each false alarm lasts longer than Herald may take to react to the failure that it resembles.
   */
  @ParameterizedTest
  @CsvSource({
    "STRICT_FIREWALL, all, 6",
    "DEAF_PODS, all, 6",
    "NO_RULES, all, 6",
    "SATURATED, owner, 6",
  })
  void falseAlarm_changesNothing(Fault fault, String where, int seconds) throws Exception {
    assertNothingChanges(
        seconds, owner -> fault.inject(lab, where.equals("all") ? lab.nodes() : List.of(owner)));
  }

  @Test
  void kubeletAndKubeProxyDie_changesNothing() throws Exception {
    assertNothingChanges(
        16,
        owner -> {
          Sleep.during(PROXY_DETECTION_TIME);
          return Fault.NO_AGENTS.inject(lab, owner);
        });
  }

  @Test
  void kubeletAndKubeProxyRestart_changesNothing() throws Exception {
    assertNothingChanges(
        2,
        owner -> {
          lab.software(owner).restart(NodeSoftware.KUBELET);
          lab.software(owner).restart(NodeSoftware.KUBE_PROXY);
          return () -> {};
        });
  }

  /** The other speakers connect to this port to distinguish a paused speaker from a dead node. */
  @Test
  void pausedSpeaker_withManyWaitingConnections_stillAnswersProbes() {
    var node = lab.nodes().get(1);
    var port = new InetSocketAddress(node.host().clusterAddresses().ipv4(), Orders.SPEAKERS_PORT);

    lab.speaker(node).pause();
    try {
      int connected = lab.nodes().get(0).namespace().call(() -> connect(port, MANY_CONNECTIONS));

      assertThat(connected).isEqualTo(MANY_CONNECTIONS);
    } finally {
      lab.speaker(node).resume();
    }
  }

  /**
   * Connects repeatedly, and returns the number of connections before the first timeout. A closed
   * connection stays in the listener's backlog until it is accepted.
   */
  private static int connect(InetSocketAddress port, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      try (var socket = new Socket()) {
        socket.connect(port, CONNECT_TIMEOUT_MILLIS);
      } catch (SocketTimeoutException e) {
        return i;
      }
    }
    return times;
  }

  /**
   * @param event receives the announcing node, and returns an action that ends the event
   */
  private void assertNothingChanges(int seconds, Function<Node, Runnable> event) throws Exception {
    var address = serve(cluster, "Cluster", "IPv4");
    var owner = lab.awaitAnnouncer(address, TIMEOUT);
    var podsBefore = lab.nodes().stream().map(this::pod).toList();
    long since = System.nanoTime();
    try (var held = HeldConnections.open(lab.clientHost(), address, Cluster.PORT);
        var questions = cluster.client().start(ProbeSpec.neighbor(address).every(50))) {
      var undo = event.apply(owner);
      try {
        TimeUnit.SECONDS.sleep(seconds);
      } finally {
        undo.run();
      }
      ServiceUsers.awaitNoLoss(cluster.client(), address, Cluster.PORT, TIMEOUT);
      questions.stop();

      assertThat(cluster.client().answers(address, since).stretches())
          .as("who answered for %s", address)
          .extracting(Stretch::mac)
          .containsOnly(owner.host().addresses().mac());
      // A mark that was set and removed again would have changed the resourceVersion.
      assertThat(lab.nodes().stream().map(this::pod)).containsExactlyElementsOf(podsBefore);
      assertThat(held.cut()).as("connections cut").isZero();
    }
  }

  /** Creates a Service with a pod on every node, and returns its address. */
  private static String serve(Cluster cluster, String policy, String family) {
    cluster.lab().nodes().forEach(node -> cluster.configure(POD.formatted(node)));
    cluster.configure(SERVICE.formatted(policy, family, Cluster.PORT));
    awaitEndpoints(cluster.lab());
    var address = cluster.serve("web");
    awaitHealthy(cluster, address);
    ServiceUsers.awaitNoLoss(cluster.client(), address, Cluster.PORT, TIMEOUT);
    return address;
  }

  /** Until the new pods are endpoints, the previous test's pods can still answer, and then exit. */
  private static void awaitEndpoints(Lab lab) {
    for (var node : lab.nodes()) {
      var pod = lab.api().get("v1", "Pod", "default", "web-" + node).orElseThrow();
      var uid = Json.text(pod, "metadata", "uid");
      Lab.poll(
          "the pod on " + node + " to be an endpoint",
          TIMEOUT,
          () ->
              lab.api().list("discovery.k8s.io/v1", "EndpointSlice", "default").stream()
                  .filter(slice -> slice.findValuesAsText("uid").contains(uid))
                  .findFirst());
    }
  }

  /**
   * Creates a Service that this node announces without being tied to it, and returns its address.
   */
  private String serveOn(Node node, String name, String affinity) {
    cluster.configure(NAMED_SERVICE.formatted(name, node, affinity, Cluster.PORT));
    var address = cluster.serve(name);
    Lab.poll(address + " on " + node, TIMEOUT, () -> lab.announcer(address).filter(node::equals));
    cluster.configure(NAMED_SERVICE.formatted(name, "", affinity, Cluster.PORT));
    awaitHealthy(cluster, address);
    return address;
  }

  /** Waits until every node may announce the address. */
  private static void awaitHealthy(Cluster cluster, String address) {
    cluster.expect().awaitMembers(cluster.lab().nodes().size());
    cluster.expect().awaitStandbys(address);
  }

  /**
   * Waits until only one other node answers for the address, and an HTTP request through it
   * succeeds.
   */
  private static Node awaitSuccessor(Cluster cluster, String address, Node owner) {
    var successor =
        Lab.poll(
            "another node than " + owner + " that answers for " + address,
            TIMEOUT,
            () -> cluster.lab().announcer(address).filter(node -> node != owner));
    cluster.expect().awaitPage(address, Cluster.PORT);
    return successor;
  }

  /** Waits until every speaker knows that the node's kube-proxy is in this state. */
  private void awaitKubeProxy(Node node, String state) {
    for (var asked : lab.nodes()) {
      Lab.poll(
          asked + " to see the kube-proxy of " + node + " " + state,
          TIMEOUT,
          () ->
              Json.read(SpeakerExpectations.ask(asked, "/state")).findParents("kubeProxy").stream()
                  .filter(speaker -> speaker.path("node").asText().equals(node.name()))
                  .filter(speaker -> speaker.path("kubeProxy").asText().equals(state))
                  .findFirst());
    }
  }

  private JsonNode pod(Node node) {
    return lab.api().get("v1", "Pod", "default", "web-" + node).orElseThrow();
  }

  private static boolean isMarkedByHerald(JsonNode pod) {
    return Json.at(pod, "status", "conditions").findValuesAsText("reason").stream()
        .anyMatch(reason -> reason.startsWith("Herald"));
  }
}
