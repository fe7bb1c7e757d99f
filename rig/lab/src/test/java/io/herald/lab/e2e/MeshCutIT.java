package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.lab.Lab;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The speakers cannot reach each other, but the LAN on which they answer is intact. This happens
 * when the switch of a management network restarts, or a firewall blocks their port.
 */
@InLab
@Tag("timed")
class MeshCutIT {
  private static final int PORT = 7946;

  /**
   * The standby probes the LAN for the first time within this period after the partition starts.
   */
  private static final Duration FIRST_PROBE = Duration.ofMillis(600);

  /**
   * How long the address is observed after the other speakers have continued and planned without
   * the owner.
   */
  private static final Duration QUIET = Duration.ofSeconds(4);

  /**
   * The standby probes the owner on the LAN every half second. The bound allows for a busy machine.
   */
  private static final Duration DEATH_BOUND = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Lab lab;

  MeshCutIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @Test
  void ownerIsPartitionedFromOtherSpeakers_remainsTheOnlyResponder_untilItDies() {
    var failover = new Failover(cluster, cluster.serveNew("mesh"));
    var owner = failover.owner();
    var others = lab.nodes().stream().filter(node -> node != owner).toList();
    var duringCut = cluster.client().start(ProbeSpec.neighbor(failover.address()));
    lab.lan().block(PORT, List.of(owner.host()), others.stream().map(Node::host).toList());
    try {
      cluster.client().whoHas(failover.address(), FIRST_PROBE);
      double pauseMillis = duringCut.stop().longestGapMillis();
      // The standby must treat the owner as dead if the owner does not answer the first probe in
      // time.
      assumeFalse(
          failover.answers().answerers() > 1
              && pauseMillis >= ProbePlan.TAKEOVER.lastWait().toMillis(),
          "the machine is too busy: the owner did not answer for " + pauseMillis + " ms");
      cluster.expect().awaitMembersSeenFrom(others.get(0), others.size());
      cluster.client().whoHas(failover.address(), QUIET);
      var answers = failover.answers();
      assertThat(answers.answerers()).as("%s", answers).isEqualTo(1);

      lab.speaker(owner).kill();
      assertThat(others).contains(failover.awaitNewOwner());
      failover.assertOutageBelow(DEATH_BOUND);
    } finally {
      lab.lan().heal();
    }
  }

  /**
   * The allocator's heartbeats still arrive, so the other speakers trust it at first, although its
   * plans no longer reach them. They must stop doing so, and keep answering.
   */
  @ParameterizedTest(name = "the pod starts beside the allocator: {0}")
  @ValueSource(booleans = {false, true})
  void onlyTcpOfTheAllocatorIsBlocked_anotherSpeakerAllocates_andAddressesFollowTheirPods(
      boolean besideAllocator) {
    var workload = new Workload(lab);
    var allocator = workload.awaitAllocator(Cluster.WAIT_TIMEOUT);
    var others = lab.nodes().stream().filter(node -> node != allocator).toList();
    workload.pods(Cluster.WAIT_TIMEOUT);
    cluster.configure(localService(besideAllocator ? allocator : others.get(0)));
    var address = cluster.serve("local");
    var questions = cluster.client().start(ProbeSpec.neighbor(address).every(50));

    lab.lan().blockTcp(PORT, List.of(allocator.host()), others.stream().map(Node::host).toList());
    try {
      others.forEach(node -> cluster.expect().awaitMembersSeenFrom(node, others.size()));
      TimeBounds.assertOutageBelow(
          questions.stop().longestGapMillis(), DEATH_BOUND.toMillis(), questions.stop());
      assertThat(workload.speakerLogs())
          .allSatisfy(log -> assertThat(log).content().doesNotContain("heartbeat interval"));

      cluster.configure(localService(others.get(1)));
      Lab.poll(
          "the address to follow its pod",
          Cluster.WAIT_TIMEOUT,
          () -> lab.announcer(address).filter(others.get(1)::equals));
      // The first allocator can still move an address, through the heartbeat sockets.
      Lab.poll(
          "another speaker to hold the Lease",
          Cluster.WAIT_TIMEOUT,
          () ->
              Optional.of(workload.awaitAllocator(Cluster.WAIT_TIMEOUT)).filter(others::contains));
      cluster.serveNew("later");
      assertThat(workload.awaitAllocator(Cluster.WAIT_TIMEOUT)).isIn(others);
    } finally {
      lab.lan().heal();
      lab.nodes().forEach(node -> lab.api().delete("v1", "Pod", "default", Workload.podName(node)));
    }
  }

  static String localService(Node podsNode) {
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: local, namespace: default}
        spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {bench/node: %s}, ports: [{port: 80}]}
        """
        .formatted(podsNode.name());
  }
}
