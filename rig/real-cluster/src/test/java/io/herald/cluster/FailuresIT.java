package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.ServiceUsers;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests failures of nodes, speakers and the API server while a client uses an address. */
@OnCluster
class FailuresIT {
  private static final String ADDRESS = "192.168.1.210";

  /**
   * Three nodes share the machine, so the limit is far above the time of a failover, but far below
   * that of gossip-based detection.
   */
  private static final double OUTAGE_MILLIS = 2500;

  /** This cluster has no node rules, so a standby waits 5 s. The takeover gets one more second. */
  private static final double TAKEOVER_MILLIS = 6000;

  /** The target is 2 s. Kubernetes itself marks a dead node's pods not ready after 50 s. */
  private static final Duration USERS_BOUND = Duration.ofSeconds(25);

  private static final Duration BUSY_USERS_BOUND = Duration.ofSeconds(40);

  private final TestCluster herald;

  FailuresIT(TestCluster herald) {
    this.herald = herald;
  }

  private Node serve() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 3);
    assertThat(herald.awaitAddress("web")).isEqualTo(ADDRESS);
    herald.awaitPage(ADDRESS);
    herald.awaitStandbys(ADDRESS);
    return herald.awaitAnnouncer(ADDRESS);
  }

  /**
   * Measures the answers to "who has" requests for the address, which do not depend on kube-proxy's
   * view of the pods.
   */
  private ProbeResult answersWhile(Runnable event) {
    var probe = herald.cluster().client().start(ProbeSpec.neighbor(ADDRESS).every(10));
    event.run();
    return probe.stop();
  }

  /**
   * The last speaker answers on behalf of the others until the first is back. After a leak their
   * key is deleted too, and a new speaker with a different key could not join the last one.
   */
  @Test
  @Tag("timed")
  void allSpeakersDeletedAtOnce_addressIsAnsweredThroughout_andNoConnectionIsCut()
      throws IOException {
    var owner = serve();
    try (var held = HeldConnections.open(herald.cluster().clientHost(), ADDRESS, 80)) {
      herald.kubectl("-n herald-system delete secret herald-speakers --ignore-not-found");
      var result = answersWhile(herald::replaceSpeakers);
      TimeBounds.assertOutageBelow(result.longestGapMillis(), OUTAGE_MILLIS, result);
      assertThat(held.cut()).as("connections cut").isZero();
    }
    assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(owner);
  }

  @Test
  void ownersSpeakerReplaced_nothingMoves_andNoConnectionIsCut() throws IOException {
    var owner = serve();
    try (var held = HeldConnections.open(herald.cluster().clientHost(), ADDRESS, 80)) {
      herald.kubectl(
          "-n herald-system delete pod --field-selector=spec.nodeName=" + owner + " --wait");
      herald.awaitSpeakers();
      assertThat(held.cut()).as("connections cut").isZero();
    }
    assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(owner);
  }

  @Test
  @Tag("timed")
  void nodePartitioned_anotherAnswersAndNothingMovesWhenItIsBack() {
    var owner = serve();
    var result =
        answersWhile(
            () -> {
              owner.host().isolate();
              awaitAnotherThan(owner);
            });
    TimeBounds.assertOutageBelow(result.longestGapMillis(), TAKEOVER_MILLIS, result);
    var next = herald.awaitAnnouncer(ADDRESS);

    owner.host().join();
    herald.awaitStandbys(ADDRESS);
    assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(next);
  }

  /**
   * A drain does not evict DaemonSet pods, so the address stays on the node and requests are still
   * served.
   */
  @Test
  void nodeDrained_keepsAnsweringAndLosesNothing() {
    var owner = serve();
    var probe = herald.cluster().client().start(ProbeSpec.neighbor(ADDRESS).every(10));
    herald.kubectl(
        "drain " + owner + " --ignore-daemonsets --delete-emptydir-data --force --timeout=90s");
    var result = probe.stop();
    herald.kubectl("uncordon " + owner);
    assertThat(result.lost()).as("%s", result).isZero();
    herald.awaitPage(ADDRESS);
  }

  /** A taint keeps the speaker off the node, but the workload's pod stays. */
  @Test
  @Tag("timed")
  void nodeWithoutSpeaker_podsAreWithdrawnWhenItIsSilent_andRestoredAfterAPartition() {
    var owner = serve();
    var node = herald.cluster().nodes().stream().filter(n -> n != owner).findFirst().orElseThrow();
    var since = Instant.now();
    herald.kubectl("taint node " + node + " dedicated=storage:NoSchedule");
    try {
      herald.kubectl("-n herald-system delete pod --field-selector=spec.nodeName=" + node);
      awaitLogs(since, "without a speaker.*\\breached\\W+1\\b", 2);

      awaitReadiness(node, "False", node.host().isolate());
      node.host().join();
      var takeBack = awaitReadiness(node, "True", System.nanoTime());

      System.out.println("a node without a speaker: pod ready after its return in " + takeBack);

      var withdrawal = awaitReadiness(node, "False", node.powerOff());
      System.out.println("a node without a speaker: pod marked after power-off in " + withdrawal);
      TimeBounds.assertBelow(
          "seconds for which the dead node's pod got requests",
          withdrawal.toSeconds(),
          USERS_BOUND.toSeconds(),
          BUSY_USERS_BOUND.toSeconds());
      ServiceUsers.awaitNoLoss(herald.cluster().client(), ADDRESS, 80, TestCluster.WAIT_TIMEOUT);
    } finally {
      herald.kubectl("taint node " + node + " dedicated-");
      if (node.host().powered()) {
        node.host().join();
      } else {
        node.powerOn();
      }
    }
    herald.awaitStandbys(ADDRESS);
  }

  /** Waits until this many speakers have logged a line that contains the pattern. */
  private void awaitLogs(Instant since, String pattern, int speakers) {
    var logs =
        "-n herald-system logs -l app.kubernetes.io/name=herald --tail=-1 --prefix --since-time="
            + since.truncatedTo(ChronoUnit.SECONDS);
    TestCluster.poll(
        speakers + " speakers to log " + pattern,
        () ->
            Optional.of(
                    herald
                        .kubectl(logs)
                        .lines()
                        .filter(Pattern.compile(pattern).asPredicate())
                        .map(line -> line.split(" ", 2)[0])
                        .distinct()
                        .count())
                .filter(count -> count >= speakers));
  }

  /** Returns the time until the web server on a node has this condition {@code Ready}. */
  private Duration awaitReadiness(Node node, String status, long since) {
    TestCluster.poll(
        "Ready=" + status + " for the pod on " + node,
        () ->
            herald.api().list("/api/v1/namespaces/default/pods").stream()
                .filter(pod -> Json.text(pod, "spec", "nodeName").equals(node.name()))
                .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
                .flatMap(pod -> Json.at(pod, "status", "conditions").findParents("type").stream())
                .filter(condition -> Json.text(condition, "type").equals("Ready"))
                .filter(condition -> Json.text(condition, "status").equals(status))
                .findAny());
    return Duration.ofNanos(System.nanoTime() - since);
  }

  /**
   * The node is powered off and deleted. Its successor has the same name and a different address.
   */
  @Test
  @Tag("timed")
  void nodePowersOffAndIsDeleted_anotherAnswers_andItsSuccessorIsAStandbyAgain() {
    // The reinstalled node gets all images, including those that were loaded twice.
    herald.cluster().load(TestCluster.IMAGE);
    var owner = serve();
    var client = herald.cluster().client();
    long begun = System.nanoTime();
    var result =
        answersWhile(
            () -> {
              owner.powerOff();
              awaitAnotherThan(owner);
            });
    TimeBounds.assertOutageBelow(result.longestGapMillis(), TAKEOVER_MILLIS, result);
    ServiceUsers.awaitNoLoss(client, ADDRESS, 80, TestCluster.WAIT_TIMEOUT);
    TimeBounds.assertBelow(
        "seconds until no request met the dead node's pod",
        (System.nanoTime() - begun) / 1e9,
        USERS_BOUND.toSeconds(),
        BUSY_USERS_BOUND.toSeconds());
    herald.kubectl("delete node " + owner);
    herald.cluster().readdress(owner, herald.cluster().addresses().node(50));
    owner.powerOn();
    // On a busy machine, the kubelet alone can take most of the usual timeout to start.
    Lab.poll(
        "the Node to register",
        TestCluster.WAIT_TIMEOUT.multipliedBy(2),
        () -> herald.api().get("/api/v1/nodes/" + owner));
    herald.awaitStandbys(ADDRESS);
    assertThat(herald.kubectl("get node " + owner + " -o jsonpath={.status.addresses[0].address}"))
        .isEqualTo("192.168.0.60");
  }

  /**
   * A speaker is killed while the API server is down, and finds the other speakers again from its
   * saved state. The new server rejects all earlier tokens, as if they had expired.
   */
  @Test
  @Tag("timed")
  @ExpectedFaults(ExpectedFaults.MISSING_PERMISSION)
  void speakerKilledWithoutTheApiServer_othersAnswerForIt_andAllocationResumesLater() {
    var owner = serve();
    var cluster = herald.cluster();
    ProbeResult result;
    try {
      result =
          answersWhile(
              () -> {
                cluster.controlPlane().stop();
                cluster.machine(owner).killSpeaker();
                herald.awaitStandbys(ADDRESS);
                cluster.controlPlane().startWithExpiredTokens();
              });
    } finally {
      // The kubelet refreshes the token of a running container when the kubelet starts.
      cluster.nodes().forEach(node -> cluster.machine(node).restart("kubelet"));
    }
    TimeBounds.assertOutageBelow(result.longestGapMillis(), OUTAGE_MILLIS, result);
    assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(owner);
    herald.service("later", "web");
    assertThat(herald.awaitPage(herald.awaitAddress("later"))).startsWith("web-");
  }

  private void awaitAnotherThan(Node owner) {
    Lab.poll(
        "another node than " + owner,
        TestCluster.WAIT_TIMEOUT,
        () -> herald.cluster().answerers().of(ADDRESS).filter(node -> node != owner));
  }
}
