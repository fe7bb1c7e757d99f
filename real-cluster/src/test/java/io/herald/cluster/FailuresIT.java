package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.ServiceUsers;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What happens to nodes, speakers and the API server while a client uses an address. */
@OnCluster
class FailuresIT {
  private static final String ADDRESS = "192.168.1.210";

  /**
   * The machine is shared by three nodes: far above what a failover takes, far below a gossip's.
   */
  private static final double OUTAGE_MILLIS = 2500;

  /** The target is 2 s. Kubernetes itself gives up a dead node's pods after 50 s. */
  private static final Duration USERS_BOUND = Duration.ofSeconds(25);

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

  /** Who answers "who has the address", which does not depend on kube-proxy's view of the pods. */
  private ProbeResult answersWhile(Runnable event) {
    var probe = herald.cluster().client().start(ProbeSpec.neighbor(ADDRESS).every(10));
    event.run();
    return probe.stop();
  }

  /**
   * The last speaker answers in the others' names until the first is back. After a leak their key
   * is deleted too: with a key of its own, no new speaker could join the last one.
   */
  @Test
  void allSpeakersDeletedAtOnce_addressIsAnsweredThroughout_andNoConnectionIsCut()
      throws IOException {
    var owner = serve();
    try (var held = HeldConnections.open(herald.cluster().clientHost(), ADDRESS, 80)) {
      herald.kubectl("-n herald-system delete secret herald-speakers --ignore-not-found");
      var result = answersWhile(herald::replaceSpeakers);
      assertThat(result.longestGapMillis()).as("%s", result).isLessThan(OUTAGE_MILLIS);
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
  void nodeCutOff_anotherAnswersAndNothingMovesWhenItIsBack() {
    var owner = serve();
    var result =
        answersWhile(
            () -> {
              owner.host().isolate();
              awaitAnotherThan(owner);
            });
    assertThat(result.longestGapMillis()).isLessThan(OUTAGE_MILLIS);
    var next = herald.awaitAnnouncer(ADDRESS);

    owner.host().join();
    herald.awaitStandbys(ADDRESS);
    assertThat(herald.awaitAnnouncer(ADDRESS)).isEqualTo(next);
  }

  /** A drain leaves a DaemonSet's pods alone: the address stays, and so do the requests. */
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

  /** Without power, and deleted; its successor has its name and another address. */
  @Test
  void nodePowersOffAndIsDeleted_anotherAnswers_andItsSuccessorIsAStandbyAgain() {
    var owner = serve();
    var client = herald.cluster().client();
    long begun = System.nanoTime();
    var result =
        answersWhile(
            () -> {
              owner.powerOff();
              awaitAnotherThan(owner);
            });
    assertThat(result.longestGapMillis()).isLessThan(OUTAGE_MILLIS);
    ServiceUsers.awaitNoLoss(client, ADDRESS, 80, TestCluster.WAIT_TIMEOUT);
    assertThat(Duration.ofNanos(System.nanoTime() - begun))
        .as("until no request met the dead node's pod")
        .isLessThan(USERS_BOUND);
    herald.kubectl("delete node " + owner);
    herald.cluster().readdress(owner, herald.cluster().addresses().node(50));
    owner.powerOn();
    herald.awaitStandbys(ADDRESS);
    assertThat(herald.kubectl("get node " + owner + " -o jsonpath={.status.addresses[0].address}"))
        .isEqualTo("192.168.0.60");
  }

  /**
   * While the API server is away a speaker is killed, and finds the others again by what it knew.
   * The new server accepts no token of before, as if every one had expired.
   */
  @Test
  void speakerKilledWithoutTheApiServer_othersAnswerInItsName_andAllocationGoesOnWhenItIsBack() {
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
                cluster.controlPlane().expireTokens();
                cluster.controlPlane().start();
                Lab.poll(
                    "the API server",
                    TestCluster.WAIT_TIMEOUT,
                    () ->
                        Optional.of(cluster.kubectl("get", "--raw", "/readyz"))
                            .filter(ProgramResult::succeeded));
              });
    } finally {
      // The kubelet gives a running container its new token when it starts itself.
      cluster.nodes().forEach(node -> cluster.machine(node).restart("kubelet"));
    }
    assertThat(result.longestGapMillis()).as("%s", result).isLessThan(OUTAGE_MILLIS);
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
