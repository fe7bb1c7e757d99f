package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.ServicePort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadPodResetsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");
  private static final Pod ON_A = new Pod(IpAddress.parse("10.244.1.2"), 8080, "a");
  private static final Pod ON_B = new Pod(IpAddress.parse("10.244.2.2"), 8080, "b");
  private static final Destination TO_B = new Destination(ADDRESS, 80, ON_B.address());

  private DeadPodResets resets = new DeadPodResets(ThreeNodes.TIMEOUT);
  private Map<String, Long> deadSince = Map.of("b", 0L);
  private NodeView nodes = NodeView.EMPTY;

  private static long seconds(int count) {
    return Duration.ofSeconds(count).toNanos();
  }

  private Set<Destination> due(int second, Pod... pods) {
    var ports =
        Stream.of(ThreeNodes.WEB, new ServicePort("UDP", 53))
            .map(port -> new NodeRulesAddress.Port(port, false, false, List.of(pods)))
            .toList();
    return resets.due(
        List.of(new NodeRulesAddress(ADDRESS, false, List.of(), ports, Optional.empty())),
        deadSince,
        nodes,
        seconds(second));
  }

  @ParameterizedTest
  @CsvSource({"0, 20", "5, 20", "60, 60"})
  void connections_areResetOnce_afterTheLongerOfBothWaits(int silentNodeTimeout, int wait) {
    resets = new DeadPodResets(Duration.ofSeconds(silentNodeTimeout));

    assertThat(due(wait - 1, ON_A, ON_B)).isEmpty();
    assertThat(resets.nextDueIn(seconds(wait - 1))).isEqualTo(seconds(1));
    assertThat(due(wait, ON_A, ON_B)).containsExactly(TO_B);
    assertThat(resets.nextDueIn(seconds(wait))).isEqualTo(Long.MAX_VALUE);
    assertThat(due(wait + 1, ON_A, ON_B)).as("after a failed attempt").containsExactly(TO_B);

    resets.confirm(Set.of(TO_B), seconds(wait + 1));

    assertThat(due(wait + 2, ON_A, ON_B)).isEmpty();
  }

  @Test
  void nodeThatReturnsForAMoment_startsTheWaitAgain() {
    due(0, ON_A, ON_B);
    deadSince = Map.of("b", seconds(15));

    assertThat(due(34, ON_A, ON_B)).isEmpty();
    assertThat(due(35, ON_A, ON_B)).containsExactly(TO_B);
  }

  @Test
  void whileThisNodeIsCutOff_anEarlierVerdictResetsNothing() {
    nodes = new NodeView(Map.of(), Set.of(), Map.of(), Map.of(), Set.of("b", "c"));
    assertThat(due(40, ON_A, ON_B)).isEmpty();

    nodes = NodeView.EMPTY;

    assertThat(due(59, ON_A, ON_B)).isEmpty();
    assertThat(due(60, ON_A, ON_B)).containsExactly(TO_B);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "600, true", "601, false"})
  void podThatLeftTheServiceBeforeTheVerdict_isRememberedForAWhile(int verdictAt, boolean reset) {
    deadSince = Map.of();
    due(0, ON_A, ON_B);
    due(0, ON_A);
    due(verdictAt, ON_A);
    deadSince = Map.of("b", seconds(verdictAt));

    assertThat(due(verdictAt + 20, ON_A).contains(TO_B)).isEqualTo(reset);
  }

  @Test
  void addressOfADeadPod_isLeftAlone_onceAnotherPodHasIt() {
    Pod successor = new Pod(ON_B.address(), 8080, "c");
    due(0, ON_A, ON_B);

    assertThat(due(20, ON_A, successor, ON_B)).isEmpty();
    assertThat(due(21, ON_A, successor)).isEmpty();
    assertThat(due(22, ON_A)).as("while that pod terminates").isEmpty();
  }

  @Test
  void connectionsToTheLastPod_waitUntilAnotherPodIsReady() {
    assertThat(due(20, ON_B)).isEmpty();
    assertThat(due(60)).isEmpty();
    assertThat(due(3600)).isEmpty();

    assertThat(due(3601, ON_A)).containsExactly(TO_B);
  }

  /**
   * Each step has a time in seconds, the state of the only pod, and whether its node b is up. The
   * last column lists the times at which the pod's connections are reset.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a short reboot,              0:READY:up 1:READY:dead 9:READY:up 12:GONE:up 14:GONE:up, 12",
    "the pod goes before the verdict ends, 0:READY:up 1:READY:dead 9:GONE:dead 40:GONE:up, 9",
    "a long reboot,               0:READY:up 1:READY:dead 50:PRESENT:dead 900:PRESENT:up 1900:PRESENT:up 1901:GONE:up, 1901",
    "a pause,                     0:READY:up 1:READY:dead 50:PRESENT:dead 60:PRESENT:up 62:READY:up, ''",
    "new labels,                  0:READY:up 1:GONE:up 100:GONE:up, ''",
    "new labels and then a reboot, 0:READY:up 1:GONE:up 100:GONE:dead 108:GONE:up, 100",
    "new labels long after a pause, 0:READY:up 1:READY:dead 2:READY:up 123:GONE:up, ''",
    "not ready for long before a reboot, 0:READY:up 1:PRESENT:up 9000:PRESENT:dead 9008:GONE:up, 9008",
    "new labels on a pod that started after a reboot, 0:GONE:dead 9:READY:up 30:GONE:up, ''",
    "an allocator of 0.6.0,       0:READY:up 1:READY:dead 2:UNLISTED:dead 9:UNLISTED:up, ''",
    "most nodes reboot without a vote, 0:READY:up 1:READY:down 9:GONE:up, 9",
    "this node was cut off,       0:READY:up 1:GONE:awaited 9:GONE:up, ''",
  })
  void podThatIsGone_isReset_ifItsNodeHasDied(String what, String steps, String expected) {
    List<String> times = new ArrayList<>();
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      long now = seconds(Integer.parseInt(parts[0]));
      var down =
          new NodeView.Entry(NodeStatus.NODE_DOWN, 0, HeartbeatStatus.UNKNOWN, false, false, "");
      nodes =
          new NodeView(
              Set.of("down", "awaited").contains(parts[2]) ? Map.of("b", down) : Map.of(),
              Set.of(),
              Map.of(),
              Map.of(),
              parts[2].equals("awaited") ? Set.of("b") : Set.of());
      Set<Destination> due =
          resets.due(
              onlyPod(parts[1]), parts[2].equals("dead") ? Map.of("b", 0L) : Map.of(), nodes, now);
      resets.confirm(due, now);
      if (due.contains(TO_B)) {
        times.add(parts[0]);
      }
    }
    assertThat(String.join(" ", times)).as(what).isEqualTo(expected);
  }

  @Test
  void entriesThatASlowKubeProxyCreatesAgain_areDeletedForAMinute_unlessThePodsAddressIsReused() {
    resets.due(onlyPod("READY"), deadSince, nodes, 0);
    resets.confirm(resets.due(onlyPod("GONE"), Map.of(), nodes, 0), 0);

    assertThat(resets.recentlyReset(seconds(59))).containsExactly(TO_B);
    assertThat(resets.recentlyReset(seconds(60))).isEmpty();
    resets.due(onlyPod("READY"), Map.of(), nodes, seconds(1));
    assertThat(resets.recentlyReset(seconds(1))).isEmpty();
  }

  private static List<NodeRulesAddress> onlyPod(String state) {
    var port = new NodeRulesAddress.Port(ThreeNodes.WEB, false, false, List.of(ON_B));
    Set<IpAddress> unready = state.equals("PRESENT") ? Set.of(ON_B.address()) : Set.of();
    return List.of(
        new NodeRulesAddress(
            ADDRESS,
            false,
            List.of(),
            state.equals("READY") ? List.of(port) : List.of(),
            Optional.empty(),
            state.equals("UNLISTED") ? Optional.empty() : Optional.of(unready)));
  }

  /**
   * The first address loses one pod, and then the others replace all their pods again and again.
   */
  @ParameterizedTest
  @CsvSource({"1, 2001", "50, 40000"})
  void addressesThatKeepChanging_areBounded_andDisplaceNoOtherAddress(int changing, int limit) {
    deadSince = Map.of();
    List<NodeRulesAddress> table = List.of();
    for (int round = 0; round < 5; round++) {
      table = new ArrayList<>();
      table.add(entry(ADDRESS, round == 0 ? List.of(ON_A, ON_B) : List.of(ON_A)));
      for (int i = 0; i < changing; i++) {
        List<Pod> pods = new ArrayList<>(List.of(ON_A));
        for (int pod = 0; round < 4 && pod < 900; pod++) {
          pods.add(new Pod(new IpAddress(IpFamily.IPV4, 0, 1000L * round + pod), 8080, "b"));
        }
        table.add(entry(IpAddress.parse("10.9.1." + i), pods));
      }
      resets.due(table, deadSince, nodes, 0);
    }

    assertThat(resets.due(table, Map.of("b", 0L), nodes, seconds(20)))
        .contains(TO_B)
        .hasSizeBetween(limit / 2, limit);
  }

  private static NodeRulesAddress entry(IpAddress address, List<Pod> pods) {
    var port = new NodeRulesAddress.Port(ThreeNodes.WEB, false, false, pods);
    return new NodeRulesAddress(address, false, List.of(), List.of(port), Optional.empty());
  }

  @Test
  void entriesOfAPodThatMayReturn_areNotDeletedAgain() {
    due(0, ON_A, ON_B);
    resets.confirm(due(20, ON_A), seconds(20));

    assertThat(resets.recentlyReset(seconds(21))).isEmpty();
  }
}
