package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Eight speakers are partitioned, or lose half of their nodes. That is more nodes than the plan
 * lists as an address's owner and standbys, and more than Herald removes quickly.
 */
@NeedsRoot
@Tag("timed")
class PartitionsIT {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  /** Many lost members are removed after three minutes. */
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(5);

  private static Cluster cluster;
  private static Lab lab;

  @BeforeAll
  static void start() {
    cluster = Cluster.start(8);
    lab = cluster.lab();
    new Workload(lab).pods(START_TIMEOUT);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.keepLogs("PartitionsIT");
    cluster.close();
  }

  @AfterEach
  void repair() {
    lab.lan().heal();
    cluster.fresh();
  }

  private static void cutOff(List<Node> nodes) {
    var others = new ArrayList<>(List.of(lab.host("api")));
    lab.nodes().stream()
        .filter(node -> !nodes.contains(node))
        .forEach(node -> others.add(node.host()));
    lab.lan().partition(nodes.stream().map(Node::host).toList(), others);
  }

  /** Returns the nodes that are neither the owner nor a standby of the only address. */
  private static List<Node> unlisted() {
    return Lab.poll(
        "a plan with an owner and five standbys on every node",
        Cluster.WAIT_TIMEOUT,
        () -> {
          var plans =
              lab.nodes().stream()
                  .map(node -> Json.read(SpeakerExpectations.ask(node, "/state?section=plan")))
                  .map(state -> state.at("/plan/assignments/0/candidates").findValuesAsText("node"))
                  .collect(Collectors.toSet());
          var listed = plans.iterator().next();
          return Optional.of(
                  lab.nodes().stream().filter(node -> !listed.contains(node.name())).toList())
              .filter(nodes -> plans.size() == 1 && nodes.size() == 2);
        });
  }

  @Test
  void sideWithNeitherOwnerNorStandby_answersToo_untilThePartitionHeals() {
    var address = cluster.serveNew("web");
    var side = unlisted();
    var macs = side.stream().map(node -> node.host().addresses().mac()).toList();

    cutOff(side);

    var report =
        Lab.poll(
            "an answer from each side",
            Cluster.WAIT_TIMEOUT,
            () ->
                Optional.of(cluster.client().whoHas(address, Cluster.GLANCE))
                    .filter(seen -> seen.answerers() == 2));
    assertThat(report.stretches().stream().map(stretch -> stretch.mac()).distinct())
        .filteredOn(macs::contains)
        .hasSize(1);

    lab.lan().heal();
    cluster.awaitOneAnswerer(address);
    cluster.expect().awaitPage(address, Cluster.PORT);
  }

  /**
   * The TLS connections are kept after the shorter partition, and replaced after the longer one.
   */
  @ParameterizedTest
  @ValueSource(ints = {14, 28})
  void afterAPartition_anAddressFollowsItsPodToTheOtherSide_withinTwentySeconds(int seconds) {
    var allocator = new Workload(lab).awaitAllocator(Cluster.WAIT_TIMEOUT);
    var side = lab.nodes().stream().filter(node -> node != allocator).limit(4).toList();
    cluster.configure(MeshCutIT.localService(allocator));
    var address = cluster.serve("local");
    cutOff(side);
    Sleep.during(Duration.ofSeconds(seconds));

    lab.lan().heal();
    cluster.configure(MeshCutIT.localService(side.get(0)));

    Lab.poll(
        "the address to follow its pod",
        Duration.ofSeconds(20),
        () -> lab.announcer(address).filter(side.get(0)::equals));
  }

  @Test
  void halfOfTheNodesDieForGood_failoverContinues_andARestartedSpeakerJoinsAfterTheWait() {
    var address = cluster.serveNew("web");
    var owner = cluster.assertOneAnswerer(address);
    var survivors = lab.nodes().stream().filter(node -> node != owner).limit(4).toList();

    lab.nodes().stream().filter(node -> !survivors.contains(node)).forEach(lab::powerOff);

    assertThat(cluster.awaitOneAnswerer(address)).isIn(survivors);
    assertThat(cluster.assertOneAnswerer(cluster.serveNew("new"))).isIn(survivors);

    var restarted = survivors.get(3);
    lab.speaker(restarted).kill();
    lab.speaker(restarted).start();
    var questions = cluster.client().start(ProbeSpec.neighbor(address).every(200));
    new SpeakerExpectations(survivors, lab.clientHost(), REMOVAL_TIMEOUT).awaitReady();
    TimeBounds.assertOutageBelow(questions.stop().longestGapMillis(), 3000, questions.stop());
  }
}
