package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.lab.ServiceUsers;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what new connections notice when ready pods do not answer through a node, and when probes
 * and clients disagree.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SilentPodsIT extends TrafficFixture {

  /**
   * The number of requests that may fail on an idle machine. If Herald did not skip the silent pod,
   * a third of the requests would fail, which is about 400.
   */
  private static final int MAX_LOST = 120;

  /** The share of the requests that may fail on a busy machine. */
  private static final double MAX_LOST_SHARE = 0.25;

  SilentPodsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  @Order(0)
  @Tag("gate")
  @Tag("timed")
  void anotherNodesTunnelIsDown_itsPodIsSkippedAndNamed_untilItReturns() {
    installAsTheReadmeSays();
    settle();
    breakTunnel(
        c,
        CLUSTER,
        () -> {
          await()
              .untilAsserted(
                  () ->
                      assertThat(command("doctor"))
                          .contains("PodsSilent", "between %s and %s".formatted(a, c)));
          assertThat(herald.kubectl("get events --field-selector=reason=PodsSilent"))
              .contains(" on " + c);
          assertThat(SpeakerExpectations.ask(a, "/metrics"))
              .containsPattern("herald_silent_pod.*pod_node=\"" + c);
          assertThat(command("explain cluster")).contains("do not answer through this node");
        });
  }

  @Test
  @Order(1)
  @Tag("timed")
  void announcingNodesTunnelFailsSoonAfterAnother_onlyItsOwnPodServes_andNothingMoves() {
    installAsTheReadmeSays();
    settle();
    breakTunnel(c, CLUSTER, () -> {});
    pause(15_000);
    breakTunnel(
        a,
        CLUSTER,
        () ->
            await()
                .untilAsserted(
                    () ->
                        assertThat(command("doctor"))
                            .contains("the pod network of " + a)
                            .doesNotContain("NetworkPolicy probably")));
    assertThat(announcers()).containsExactly(a);
  }

  @ParameterizedTest
  @Order(2)
  @ValueSource(ints = {50, 100})
  void allPodsDropSyns_nothingIsSkipped(int percent) {
    installAsTheReadmeSays();
    settle();
    for (var node : cluster.nodes()) {
      node.namespace()
          .run(
              "nft",
              "add table inet test; add chain inet test out { type filter hook postrouting priority 200; };"
                  + " add rule inet test out ip daddr %s tcp dport 7 tcp flags syn / syn,ack numgen random mod 100 <= %d drop"
                      .formatted(AddressPlan.podNetwork(node.number()).ipv4(), percent - 1))
          .orThrow("nft");
    }
    var requests =
        cluster
            .client()
            .start(ProbeSpec.tcp(CLUSTER_ADDRESS, Target.ECHO_PORT).every(25).timeout(950));
    // The first results can favor one pod by chance.
    pause(7000);
    await().during(Duration.ofSeconds(10)).failFast(() -> skipsPods(a)).until(() -> !skipsPods(a));
    var result = requests.stop();
    Figures.print(
        "all pods drop " + percent + "% of the SYNs",
        "%d of %d requests failed".formatted(result.lost(), result.sent()));
    assertThat(result.lost())
        .as("the fault drops SYNs")
        .isGreaterThan(result.sent() * percent / 200);
  }

  @Test
  @Order(3)
  void withAffinity_clientsOfAnsweringPodsKeepThem_andOpenConnectionsSurviveAShortFault() {
    installAsTheReadmeSays();
    herald.kubectl("patch service cluster -p {\"spec\":{\"sessionAffinity\":\"ClientIP\"}}");
    try (var clients = new ManyClients(cluster.clientHost(), 20)) {
      settle();
      workload.announceFrom(c, targets);
      var before =
          await()
              .until(
                  () -> clients.pages(CLUSTER_ADDRESS),
                  pages -> pages.equals(clients.pages(CLUSTER_ADDRESS)));
      assertThat(before).contains(a.name());
      try (var connections = open()) {
        var repair = Fault.BROKEN_TUNNEL.inject(cluster, a);
        try {
          var after =
              await().until(() -> clients.pages(CLUSTER_ADDRESS), pages -> !pages.contains(""));
          for (int i = 0; i < before.size(); i++) {
            assertThat(before.get(i)).isIn(after.get(i), a.name());
          }
        } finally {
          repair.run();
        }
        assertThat(connections.end(RECOVERY)).noneMatch(Outcome::broken);
      }
    } finally {
      herald.kubectl("patch service cluster -p {\"spec\":{\"sessionAffinity\":\"None\"}}");
    }
  }

  @Test
  @Order(4)
  void firewallBeginsToDropTheProbes_whileClientsConnect_nothingMovesOrBreaks() {
    installAsTheReadmeSays();
    assertSurvive(
        "a firewall begins to drop the probes",
        () -> {
          await()
              .untilAsserted(
                  () ->
                      assertThat(command("status")).doesNotContain("forwarding check is unknown"));
          var requests = request(CLUSTER_ADDRESS);
          pause(3000);
          var remove = Fault.FIREWALL.inject(cluster, a);
          try {
            await().untilAsserted(() -> assertThat(command("doctor")).contains("ProbesFiltered"));
            await()
                .during(Duration.ofSeconds(25))
                .failFast(() -> !announcers().equals(Set.of(a)))
                .until(() -> announcers().equals(Set.of(a)));
          } finally {
            remove.run();
            requests.stop();
          }
        });
  }

  @Test
  @Order(5)
  void skipDeadPodsIsOff_nothingIsSkipped() {
    installAsTheReadmeSays();
    // This is the former name of HERALD_NODE_RULES_SKIP_DEAD_PODS, which must keep working.
    set("HERALD_SPREAD_SKIP_DEAD_PODS=false");
    settle();
    var repair = Fault.BROKEN_TUNNEL.inject(cluster, c);
    try {
      var requests = request(CLUSTER_ADDRESS);
      await().during(Duration.ofSeconds(6)).failFast(() -> skipsPods(a)).until(() -> !skipsPods(a));
      var result = requests.stop();
      assertThat(result.lost()).isGreaterThan(result.sent() / 6);
    } finally {
      repair.run();
    }
  }

  @Test
  @Order(6)
  @Tag("timed")
  void withSpreading_eachNodeSkipsThePodsThatItCannotReach() {
    targets = Target.ON_LAN;
    herald.useSpreadOverlay();
    serve();
    settle();
    breakTunnel(
        c,
        targets.stream()
            .filter(target -> target.spread() && target.policy() == Target.Policy.Cluster)
            .toList(),
        () -> {});
  }

  /** Breaks a node's tunnel for 30 s, during which each target gets 40 requests a second. */
  private void breakTunnel(Node node, List<Target> measured, Runnable meanwhile) {
    var requests = measured.stream().map(target -> request(target.address())).toList();
    pause(3000);
    long begun = System.nanoTime();
    var repair = Fault.BROKEN_TUNNEL.inject(cluster, node);
    try {
      pause(3000);
      meanwhile.run();
      Figures.print(
          "the tunnel of " + node + " is down",
          "all reports were seen after "
              + Figures.seconds(Duration.ofNanos(System.nanoTime() - begun)));
      Sleep.until(begun + Duration.ofSeconds(30).toNanos());
      var results = requests.stream().map(RunningProbe::stop).toList();
      measured.forEach(
          target ->
              ServiceUsers.awaitNoLoss(
                  cluster.client(), target.address(), Target.WEB_PORT, TestCluster.WAIT_TIMEOUT));
      for (int i = 0; i < results.size(); i++) {
        Figures.print(
            "the tunnel of %s is down, for %s".formatted(node, measured.get(i)),
            "%d of %d requests failed".formatted(results.get(i).lost(), results.get(i).sent()));
      }
      for (var result : results) {
        TimeBounds.assertBelow(
            "lost requests: " + result, result.lost(), MAX_LOST, result.sent() * MAX_LOST_SHARE);
      }
    } finally {
      repair.run();
    }
    long repaired = System.nanoTime();
    await().until(() -> cluster.nodes().stream().noneMatch(TrafficFixture::skipsPods));
    Figures.print(
        "the tunnel is repaired",
        "all pods serve after " + Figures.seconds(Duration.ofNanos(System.nanoTime() - repaired)));
  }
}
