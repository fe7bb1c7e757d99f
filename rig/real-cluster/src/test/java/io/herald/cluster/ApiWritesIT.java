package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Herald while writes to the API server are slow or refused, and checks how few writes it
 * needs.
 */
@OnCluster(nodes = 2)
class ApiWritesIT {
  private static final List<Duration> DELAYS =
      List.of(Duration.ofMillis(1200), Duration.ofSeconds(3), Duration.ofSeconds(4));

  /** Long enough for the delay to affect a few renewals of the Lease. */
  private static final Duration SETTLING = Duration.ofSeconds(6);

  /** The target is 15 s. */
  private static final Duration NEW_SERVICE_LIMIT = Duration.ofSeconds(45);

  /** Three nodes and their speakers start at once on one machine. */
  private static final Duration REBOOT_LIMIT = Duration.ofSeconds(120);

  private static final int REQUESTS_PER_SECOND = 40;

  /**
   * A deleted pod serves for about half of this time, which hides an address that fails to move.
   */
  private static final Duration AFTER_DELETION = Duration.ofSeconds(16);

  private static final Duration REST = Duration.ofSeconds(30);
  private static final Set<String> WRITES =
      Set.of("create", "update", "patch", "delete", "deletecollection");

  private final TestCluster herald;
  private final RealCluster cluster;

  ApiWritesIT(TestCluster herald) {
    this.herald = herald;
    cluster = herald.cluster();
  }

  @BeforeEach
  void createPool() {
    herald.pool("192.168.1.210-192.168.1.219");
  }

  @AfterEach
  void repair() {
    cluster.writes().repair();
    // These pods hold port 80 of the nodes, and the next test would not wait for them to end.
    herald.kubectl("delete daemonset web --ignore-not-found --cascade=foreground --timeout=120s");
  }

  @Test
  void slowWrites_newServiceAnswers_andHeraldReportsThem(@TempDir Path folder) {
    serveFromEveryNode();
    var reports = new WriteReports(herald, new Terminal(cluster, folder), Instant.now());
    var softly = new SoftAssertions();
    cluster.writes().delay(DELAYS.get(0));
    Sleep.during(SETTLING);

    for (var delay : DELAYS) {
      cluster.writes().delay(delay);
      var name = "new-" + delay.toMillis();
      var what = "writes take " + Figures.seconds(delay) + ", a new Service answers";
      herald.service(name, "web");
      // Creating the Service also involves slow writes, which no load balancer can influence.
      long begun = System.nanoTime();
      softly
          .assertThat(Figures.timeUntil(what, begun, NEW_SERVICE_LIMIT, () -> herald.answers(name)))
          .as(what)
          .isTrue();
    }

    softly.assertThat(reports.silentAboutSlowWrites()).as("silent about slow writes").isEmpty();
    softly.assertAll();
  }

  @Test
  @Tag("timed")
  void slowWrites_addressOfALocalServiceFollowsItsPod() {
    var nodes = cluster.nodes();
    herald.service("local", "moving", "externalTrafficPolicy: Local");
    startPod(nodes.get(0));
    var address = herald.awaitAddress("local");
    herald.awaitPage(address);

    var usual = movePod(address, nodes.get(0), nodes.get(1));
    Figures.print("writes are fast, a Local Service's pod moves", losses(usual));
    herald.kubectl("delete pod " + nodes.get(0) + " --ignore-not-found --timeout=90s");
    cluster.writes().delay(Duration.ofSeconds(3));
    var slow = movePod(address, nodes.get(1), nodes.get(0));
    Figures.print("writes take 3.0 s, a Local Service's pod moves", losses(slow));

    // An address that fails to move loses every request after the old pod has terminated.
    TimeBounds.assertBelow(
        "additional lost requests: " + slow,
        slow.lost() - usual.lost(),
        4 * REQUESTS_PER_SECOND,
        7 * REQUESTS_PER_SECOND);
    assertThat(herald.awaitAnnouncer(address)).isEqualTo(nodes.get(0));
  }

  /** Replaces the pod as a rolling update does, and returns what a client saw meanwhile. */
  private ProbeResult movePod(String address, Node from, Node to) {
    var requests = ProbeSpec.tcp(address, 80).every(1000.0 / REQUESTS_PER_SECOND).timeout(3000);
    try (var probe = cluster.client().start(requests)) {
      startPod(to);
      herald.kubectl("delete pod " + from + " --wait=false");
      Sleep.during(AFTER_DELETION);
      return probe.stop();
    }
  }

  /**
   * The pod is named after its node. After its deletion it keeps serving until the endpoints are
   * updated.
   */
  private void startPod(Node node) {
    herald.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, labels: {app: moving}}
        spec:
          nodeName: %1$s
          terminationGracePeriodSeconds: 7
          containers:
          - name: web
            image: nginx:1.28
            resources: {requests: {cpu: 300m}}
            lifecycle: {preStop: {exec: {command: [sleep, "6"]}}}
        """
            .formatted(node));
    awaitEndpoint(node);
  }

  private void awaitEndpoint(Node node) {
    var slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
    TestCluster.poll(
        "a ready endpoint on " + node,
        () ->
            herald.api().list(slices).stream()
                .flatMap(slice -> slice.findParents("nodeName").stream())
                .filter(endpoint -> Json.text(endpoint, "nodeName").equals(node.name()))
                .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean())
                .findAny());
  }

  private static String losses(ProbeResult result) {
    return result.lost() + " of " + result.sent() + " requests lost";
  }

  @Test
  void refusedWrites_servicesAnswerAfterAllNodesReboot_andHeraldReportsThem(@TempDir Path folder) {
    serveFromEveryNode();
    var reports = new WriteReports(herald, new Terminal(cluster, folder), Instant.now());
    cluster.writes().refuse();

    var softly = new SoftAssertions();
    softly.assertThat(answersAfterReboot("writes are refused")).as("the Service answers").isTrue();
    softly
        .assertThat(reports.silentAboutRefusedWrites())
        .as("silent about refused writes")
        .isEmpty();
    softly.assertAll();
  }

  @Test
  @EnabledIfSystemProperty(
      named = "herald.baselines",
      matches = "true",
      disabledReason = "it only provides a figure to compare with")
  void workingWrites_servicesAnswerAfterAllNodesReboot() {
    serveFromEveryNode();
    assertThat(answersAfterReboot("writes work")).isTrue();
  }

  private boolean answersAfterReboot(String condition) {
    long boot = cluster.reset(cluster.nodes());
    var nodePort = Integer.parseInt(herald.kubectl("get service web -o jsonpath={..nodePort}"));
    var node = cluster.nodes().get(0).host().addresses().ipv4();
    // No load balancer can be faster than the node port. If the node port fails, Herald is not the
    // cause.
    assertThat(
            Figures.timeUntil(
                condition + ", all nodes reboot, the node port answers",
                boot,
                REBOOT_LIMIT,
                () -> herald.page(node, nodePort).isPresent()))
        .as("the node port answers")
        .isTrue();
    return Figures.timeUntil(
        condition + ", all nodes reboot, an existing Service answers",
        boot,
        REBOOT_LIMIT,
        () -> herald.answers("web"));
  }

  @Test
  void atRest_speakersWriteLittle() {
    serveFromEveryNode();
    // Conditions and events are written after the first HTTP response.
    Sleep.during(Duration.ofSeconds(3));
    var from = Instant.now();
    Sleep.during(REST);
    var to = from.plus(REST);

    var written =
        herald.speakersRequests().stream()
            .filter(request -> WRITES.contains(Json.text(request, "verb")))
            .filter(
                request -> {
                  var at = Instant.parse(Json.text(request, "stageTimestamp"));
                  return at.isAfter(from) && at.isBefore(to);
                })
            .map(request -> Json.text(request, "requestURI"))
            .toList();

    long perMinute = written.size() * Duration.ofMinutes(1).dividedBy(REST);
    Figures.print("at rest, writes a minute", Long.toString(perMinute));
    // The target is 30, and a renewal every second makes 60.
    assertThat(perMinute).as("%s", written).isBetween(1L, 40L);
  }

  /**
   * The pods use their nodes' addresses. Other pods would get new addresses after a reboot, which
   * no EndpointSlice could record while writes are refused.
   */
  private void serveFromEveryNode() {
    herald.apply(
        """
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              hostNetwork: true
              terminationGracePeriodSeconds: 1
              containers:
              - name: web
                image: nginx:1.28
                resources: {requests: {cpu: 300m}}
        """);
    herald.service("web", "web");
    herald.kubectl("rollout status daemonset/web --timeout=120s");
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.awaitStandbys(address);
  }
}
