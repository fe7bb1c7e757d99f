package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
}
