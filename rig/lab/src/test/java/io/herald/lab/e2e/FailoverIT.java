package io.herald.lab.e2e;

import static io.herald.lab.scenario.OwnerFailure.CABLE_PULLED;
import static io.herald.lab.scenario.OwnerFailure.NETWORK_CUT;
import static io.herald.lab.scenario.OwnerFailure.POWER_OFF;
import static io.herald.lab.scenario.OwnerFailure.SPEAKER_KILLED;
import static io.herald.lab.scenario.OwnerFailure.SPEAKER_PAUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.scenario.ContestedAddress;
import io.herald.lab.scenario.OwnerFailure;
import io.herald.model.testing.TimeBounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One run of each failure scenario, named as in {@code bin/bench failover}.
 *
 * <p>The bounds allow for a machine that builds and tests at the same time, where a process may
 * wait a second for the CPU. They distinguish a takeover by the standby from one that waits for the
 * cluster (10 s or more). {@code bin/bench failover} measures the real targets.
 */
@InLab
@Tag("timed")
class FailoverIT {
  /** The target is 800 ms at worst. */
  static final Duration POWER_OFF_BOUND = Duration.ofSeconds(2);

  /** The target is 200 ms. */
  private static final Duration KILL_BOUND = Duration.ofSeconds(2);

  /**
   * The target is 100 ms, because there is no failure to detect. However, a starting speaker uses
   * every CPU for seconds, and concurrent builds can delay answers by 650 ms.
   */
  static final Duration PLANNED_BOUND = Duration.ofMillis(1500);

  /** The target is 2 s after the network is restored. */
  private static final Duration TWO_ANSWERERS_BOUND = Duration.ofSeconds(4);

  /** How long the speaker is paused. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * Enough time for a hundred requests, half of which would go to a dead pod if it were still in
   * use.
   */
  private static final Duration AFTERMATH = Duration.ofSeconds(2);

  private final Cluster cluster;
  private final Lab lab;

  /** The cluster members at the start of the test. */
  private Set<String> members = Set.of();

  FailoverIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @Test
  @Tag("gate")
  void f1_ownersNodePowersOff_standbyAnswersSoon_andKeepsTheAddressWhenTheNodeReturns() {
    var failover = begin("f1");
    Node newOwner;
    try (var failure = failover.fail(POWER_OFF)) {
      newOwner = failover.awaitNewOwner();
      failover.assertOutageBelow(POWER_OFF_BOUND, failure.began());
    }

    cluster.expect().awaitMembers(lab.nodes().size());
    assertThat(cluster.assertOneAnswerer(address("f1"))).isEqualTo(newOwner);
  }

  /** A node that has a pod sends requests only to that pod. */
  @Test
  void f1_sameNodeIsPreferred_addressMovesToTheOtherPod_andNoRequestGoesToADeadPod() {
    cluster.configure(Cluster.service("f1-near", "trafficDistribution: PreferSameNode"));
    var failover = new Failover(cluster, cluster.serve("f1-near"));
    var withPods = nodesWithPods();
    assertThat(withPods).hasSize(2).contains(failover.owner());

    try (var failure = failover.fail(POWER_OFF)) {
      assertThat(failover.awaitNewOwner()).isIn(withPods);
      Sleep.during(AFTERMATH);
      failover.assertOutageBelow(POWER_OFF_BOUND, failure.began());
    }

    var requests = failover.requests();
    // A takeover or a stalled machine loses consecutive requests, whereas a dead pod loses isolated
    // ones. Subtracting the gaps leaves only the isolated losses.
    double silentSeconds = requests.gaps().stream().mapToDouble(gap -> gap.millis() / 1000).sum();
    assertThat(requests.lost() - silentSeconds * Failover.REQUESTS_PER_SECOND)
        .as("requests lost while others were answered: %s", requests)
        .isLessThan(Failover.REQUESTS_PER_SECOND / 2.0);
    TimeBounds.check(
        () ->
            assertThat(requests.lastLost())
                .as("the last request lost was sent before the address was back: %s", requests)
                .isLessThan(
                    requests.longestGapStart() + (long) (requests.longestGapMillis() * 1e6)));
  }

  @Test
  @Tag("gate")
  void f3_speakerIsKilled_othersAnswerOnItsBehalf_andNoConnectionBreaks() throws IOException {
    var failover = begin("f3");
    try (var held = HeldConnections.open(lab.clientHost(), failover.address(), Cluster.PORT)) {
      failover.fail(SPEAKER_KILLED, AFTERMATH).close();
      cluster.expect().awaitMembers(lab.nodes().size());
      assertThat(held.cut()).as("connections cut").isZero();
    }
    failover.assertOutageBelow(KILL_BOUND);
    failover.assertNoViolation(SPEAKER_KILLED);
  }

  @Test
  void speakerIsKilled_thenItsNodeDies_aStandbyAnswersSoon() {
    var failover = begin("f3-dies");
    try (var killed = failover.fail(SPEAKER_KILLED, AFTERMATH);
        var off = failover.fail(POWER_OFF)) {
      failover.assertOutageBelow(POWER_OFF_BOUND, off.began());
    }

    cluster.expect().awaitMembers(lab.nodes().size());
  }

  @Test
  void f4_ownersLinkIsCutAndRestored_oneNodeAnswersInTheEnd_andNoSpeakerHasToRejoin() {
    var failover = begin("f4");
    var failure = failover.fail(CABLE_PULLED);
    failover.assertOutageBelow(POWER_OFF_BOUND, failure.began());
    awaitOutOfReach(failover);

    repairAndAssertHealing("f4", failure);
  }

  @Test
  void f4_networkBeyondTheLinkIsCutAndRestored_twoNodesAnswerOnlyBriefly() {
    var failover = begin("f4-beyond");
    var failure = failover.fail(NETWORK_CUT);
    failover.assertOutageBelow(POWER_OFF_BOUND, failure.began());

    repairAndAssertHealing("f4-beyond", failure);
  }

  @Test
  void f8_speakerIsPausedAndResumed_noAddressMoves() {
    var failover = begin("f8");

    failover.fail(SPEAKER_PAUSED, PAUSE).close();

    cluster.expect().awaitMembers(lab.nodes().size());
    assertThat(cluster.assertOneAnswerer(address("f8"))).isEqualTo(failover.owner());
    failover.assertOutageBelow(PAUSE.plus(POWER_OFF_BOUND));
    failover.assertNoViolation(SPEAKER_PAUSED);
  }

  /**
   * The smaller side of a partition has the API server and plans alone for a while, including for
   * an address that only the larger side may announce. Then the API server stops and the partition
   * heals, so that plan stays in effect.
   */
  @Test
  void f9_smallerSidePlansAlone_theLargerOneKeepsItsAddresses() {
    cluster.configure(Cluster.service("f9-local", "externalTrafficPolicy: Local"));
    cluster.serve("f9-local");
    var alone = nodeWithoutPods();
    var others = lab.nodes().stream().filter(node -> node != alone).toList();
    // Addresses are spread over the nodes, so one of two more addresses is on the larger side.
    var shared =
        Stream.of("f9-one", "f9-two")
            .map(cluster::serveNew)
            .filter(address -> others.contains(lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT)))
            .findFirst()
            .orElseThrow();
    var owner = lab.awaitAnnouncer(shared, Cluster.WAIT_TIMEOUT);
    var failover = new Failover(cluster, address("f9-local"));
    lab.lan()
        .partition(
            List.of(alone.host(), lab.host("api")), others.stream().map(Node::host).toList());
    try {
      cluster.expect().awaitMembersSeenFrom(alone, 1);
      var planned = cluster.serveNew("f9-apart");
      assertThat(lab.awaitAnnouncer(planned, Cluster.WAIT_TIMEOUT)).isEqualTo(alone);
      lab.controlPlane().stop();
      lab.lan().heal();
      others.forEach(node -> awaitPlanned(node, planned));

      assertThat(cluster.awaitOneAnswerer(shared)).isEqualTo(owner);
      assertThat(cluster.assertOneAnswerer(failover.address())).isEqualTo(failover.owner());
      failover.assertOutageBelow(PLANNED_BOUND);
    } finally {
      lab.lan().heal();
      lab.controlPlane().start();
    }
  }

  @Test
  @Tag("gate")
  void f12_otherHostHoldsAnAddress_itIsNeverAnnounced_andTheServiceGetsAnother() {
    var service = Cluster.annotated("f12", "metallb.io/address-pool: contested");

    var seen = ContestedAddress.play(lab, "192.168.1.230", "f12", () -> cluster.configure(service));

    assertThat(seen.violations()).isEmpty();
    assertThat(seen.event()).contains("192.168.1.230", seen.holder());
    assertThat(seen.replacement()).isEqualTo("192.168.1.231");
    cluster.assertOneAnswerer(seen.replacement());
  }

  // ---- steps

  private Failover begin(String service) {
    members = cluster.expect().members(lab.nodes().get(0));
    cluster.serveNew(service);
    return new Failover(cluster, address(service));
  }

  private String address(String service) {
    return cluster.ingress(service).get(0);
  }

  private Node nodeWithoutPods() {
    var used = nodesWithPods();
    return lab.nodes().stream().filter(node -> !used.contains(node)).findFirst().orElseThrow();
  }

  private Set<Node> nodesWithPods() {
    var used =
        lab.api().list("v1", "Pod", "default").stream()
            .map(pod -> pod.at("/spec/nodeName").asText())
            .collect(Collectors.toSet());
    return lab.nodes().stream()
        .filter(node -> used.contains(node.name()))
        .collect(Collectors.toSet());
  }

  /** Waits until the node has read a plan that contains the address. */
  private static void awaitPlanned(Node node, String address) {
    Lab.poll(
        node + " to know of " + address,
        Cluster.WAIT_TIMEOUT,
        () ->
            Optional.of(SpeakerExpectations.ask(node, "/state"))
                .filter(state -> state.contains('"' + address + '"')));
  }

  /** Waits until the remaining speakers have continued without the disconnected node. */
  private void awaitOutOfReach(Failover failover) {
    var survivor =
        lab.nodes().stream().filter(node -> node != failover.owner()).findFirst().orElseThrow();
    cluster.expect().awaitMembersSeenFrom(survivor, lab.nodes().size() - 1);
  }

  /**
   * Restores the network, and asserts that soon only one node answers and that all speakers
   * eventually form one cluster again.
   */
  private void repairAndAssertHealing(String service, OwnerFailure.Ongoing failure) {
    long since = System.nanoTime();
    AnswerReport answers;
    try (var questions = cluster.client().start(ProbeSpec.neighbor(address(service)))) {
      failure.close();
      cluster.expect().awaitMembers(lab.nodes().size());
      assertThat(cluster.expect().members(lab.nodes().get(0)))
          .as("nobody had to join")
          .isSubsetOf(members);
      cluster.assertOneAnswerer(address(service));
      answers = cluster.client().answers(address(service), since);
    }
    TimeBounds.assertBelow(
        "milliseconds with two answerers: " + answers,
        answers.doubleAnsweredMillis(),
        TWO_ANSWERERS_BOUND.toMillis(),
        TWO_ANSWERERS_BOUND.multipliedBy(4).toMillis());
  }
}
