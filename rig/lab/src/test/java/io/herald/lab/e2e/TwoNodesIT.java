package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.ServiceUsers;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the two-node cluster of the introductory sample, where a single node cannot form a
 * majority.
 */
@NeedsRoot
class TwoNodesIT {
  /** The target is 2 s. Kubernetes itself marks a dead node's pods not ready after 50 s. */
  private static final Duration USERS_BOUND = Duration.ofSeconds(25);

  private static final Duration BUSY_USERS_BOUND = Duration.ofSeconds(40);

  /** The cases share one test, because starting a lab takes longer than running them. */
  @Test
  @Tag("timed")
  void f5_nodePowersOffOrNodesArePartitioned_theOtherAnswersSoon_andNothingIsLost()
      throws Exception {
    try (var cluster = Cluster.start(2)) {
      try {
        cluster.lab().nodes().forEach(victim -> eitherNodePowersOff(cluster, victim.name()));
        cluster.fresh();
        serviceCreatedWhileCutApart(cluster);
      } catch (RuntimeException | AssertionError e) {
        cluster.keepLogs("TwoNodesIT");
        throw e;
      }
    }
  }

  /**
   * Uses two addresses, so that the failing node has one regardless of which node gets the first.
   */
  private static void eitherNodePowersOff(Cluster cluster, String victimName) {
    cluster.fresh();
    var victim = cluster.lab().node(victimName);
    var first = cluster.serveNew("first-" + victimName);
    var second = cluster.serveNew("second-" + victimName);
    var mine = cluster.lab().awaitAnnouncer(first, Cluster.WAIT_TIMEOUT) == victim ? first : second;
    var failover = new Failover(cluster, mine);
    assertThat(failover.owner()).as("addresses are spread over the nodes").isEqualTo(victim);
    var survivor =
        cluster.lab().nodes().stream().filter(node -> node != victim).findFirst().orElseThrow();
    long pid = cluster.lab().speaker(survivor).pid();

    long off = cluster.lab().powerOff(victim);
    assertThat(failover.awaitNewOwner()).isEqualTo(survivor);
    failover.assertOutageBelow(FailoverIT.POWER_OFF_BOUND, off);
    ServiceUsers.awaitNoLoss(cluster.client(), mine, Cluster.PORT, Cluster.WAIT_TIMEOUT);
    TimeBounds.assertBelow(
        "seconds until no request met the dead node's pod",
        (System.nanoTime() - off) / 1e9,
        USERS_BOUND.toSeconds(),
        BUSY_USERS_BOUND.toSeconds());
    cluster.serveNew("after-" + victimName);
    assertThat(cluster.lab().speaker(survivor).pid()).isEqualTo(pid);

    cluster.lab().powerOn(victim);
    cluster.expect().awaitMembers(2);
    assertThat(cluster.assertOneAnswerer(mine)).isEqualTo(survivor);
  }

  /**
   * One node reaches the API server and the client again first, so the other misses the plan that
   * is made in the meantime. When the other node is back too, the API server is down, so no
   * allocator can supply the plan.
   */
  private static void serviceCreatedWhileCutApart(Cluster cluster) {
    var nodes = cluster.lab().nodes();
    var members = cluster.expect().members(nodes.get(0));
    nodes.forEach(node -> node.host().isolate());
    nodes.forEach(node -> cluster.expect().awaitMembersSeenFrom(node, 1));

    nodes.get(0).host().join();
    var failover = new Failover(cluster, cluster.serveNew("apart"));
    assertThat(failover.owner()).isEqualTo(nodes.get(0));
    cluster.lab().controlPlane().stop();
    nodes.get(1).host().join();
    cluster.expect().awaitMembers(2);
    cluster.expect().awaitReady();

    cluster.awaitOneAnswerer(cluster.ingress("apart").get(0));
    failover.assertOutageBelow(FailoverIT.PLANNED_BOUND);
    assertThat(cluster.expect().members(nodes.get(0))).as("nobody had to join").isSubsetOf(members);
  }
}
