package io.herald.health.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.MemberId;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a speaker that also hears "c" concludes from the checks of node "a". */
class NodeChecksTableTest {

  private static final long TICK = Duration.ofMillis(500).toNanos();

  private long now;
  private final NodeStates nodes = new NodeStates("b", true, () -> now);
  private final Map<String, SpeakerReport> reports = new HashMap<>();

  @BeforeEach
  void threeNodes() {
    reports.put("a", new SpeakerReport("a", new MemberId("10.0.0.1:7946#1"), List.of(), false, 1));
    reports.put("c", new SpeakerReport("c", new MemberId("10.0.0.3:7946#1"), List.of(), false, 1));
    nodes.reports(reports);
    nodes.watch(Set.of("a", "c"));
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 1);
    nodes.heartbeat("c", HeartbeatStatus.HEARD, 1);
  }

  private void run(Duration time, KubeletResult kubelet) {
    for (long end = now + time.toNanos(); now < end; now += TICK) {
      nodes
          .kubeletsToProbe()
          .forEach(
              node ->
                  nodes.kubelet(
                      node.node(), node.node().equals("a") ? kubelet : KubeletResult.ANSWERS));
    }
  }

  private String failure() {
    return Optional.ofNullable(nodes.view().failures().get("a"))
        .map(failure -> failure.check().label())
        .orElse("none");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          speaker update                 | ANSWERS     | NO_PROCESS | ANSWERS     | PASSING  | 200 | SPEAKER_DOWN | none
          update, one pod is broken      | ANSWERS     | NO_PROCESS | ANSWERS     | DEGRADED | 200 | SPEAKER_DOWN | none
          update, rules are gone         | ANSWERS     | NO_PROCESS | ANSWERS     | FAILING  | 1   | NODE_DOWN    | forwarding
          kubelet restarts               | ANSWERS     | HEARD      | STOPPED     | PASSING  | 200 | UP           | none
          kubelet restarts in an update  | ANSWERS     | NO_PROCESS | STOPPED     | PASSING  | 25  | SPEAKER_DOWN | none
          kubelet and speaker stay down  | ANSWERS     | NO_PROCESS | STOPPED     | PASSING  | 31  | NODE_DOWN    | kubelet
          stopped a moment ago           | ANSWERS     | NO_PROCESS | STOPPED     | DEGRADED | 2   | SPEAKER_DOWN | none
          stopped                        | ANSWERS     | NO_PROCESS | STOPPED     | FAILING  | 3   | NODE_DOWN    | kubelet
          stopped, nothing to probe      | ANSWERS     | NO_PROCESS | STOPPED     | UNKNOWN  | 6   | NODE_DOWN    | kubelet
          overloaded                     | ANSWERS     | NO_PROCESS | HANGS       | PASSING  | 6   | SPEAKER_DOWN | none
          hung                           | ANSWERS     | NO_PROCESS | HANGS       | PASSING  | 8   | NODE_DOWN    | kubelet
          firewall rejects port 10250    | STOPPED     | NO_PROCESS | STOPPED     | DEGRADED | 200 | SPEAKER_DOWN | none
          firewall drops port 10250      | UNREACHABLE | NO_PROCESS | UNREACHABLE | DEGRADED | 200 | SPEAKER_DOWN | none
          cluster network unplugged      | ANSWERS     | SILENT     | UNREACHABLE | DEGRADED | 3   | NODE_DOWN    | kubelet
          management tunnel restarts     | ANSWERS     | SILENT     | UNREACHABLE | PASSING  | 200 | NODE_DOWN    | none
          only heartbeats are blocked    | ANSWERS     | SILENT     | ANSWERS     | DEGRADED | 200 | NODE_DOWN    | none
          """)
  void node_whoseKernelAnswers_isJudgedByItsChecks(
      String what,
      KubeletResult before,
      HeartbeatStatus heartbeat,
      KubeletResult kubelet,
      ForwardingResult forwarding,
      int seconds,
      NodeStatus status,
      String failure) {
    run(Duration.ofMinutes(1), before);

    nodes.heartbeat("a", heartbeat, 1);
    nodes.neighborProbe("a", true);
    nodes.forwarding(Map.of("a", forwarding));
    run(Duration.ofSeconds(seconds), kubelet);

    assertThat(nodes.view().status("a")).as(what).isEqualTo(status);
    assertThat(failure()).as(what).isEqualTo(failure);
    assertThat(nodes.view().entry("a").standIn())
        .isEqualTo(heartbeat.isMissed() && failure.equals("none"));
  }

  @Test
  void powerFailure_isNotAFailedCheck() {
    run(Duration.ofMinutes(1), KubeletResult.ANSWERS);

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.neighborProbe("a", false);
    nodes.forwarding(Map.of("a", ForwardingResult.FAILING));

    assertThat(nodes.kubeletsToProbe()).isEmpty();
    assertThat(failure()).isEqualTo("none");
  }

  @Test
  void clusterNetworkUnplugged_aLaterProbeOnThatNetwork_doesNotEndTheChecks() {
    run(Duration.ofMinutes(1), KubeletResult.ANSWERS);

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.neighborProbe("a", true);
    nodes.neighborProbe("a", false);
    nodes.forwarding(Map.of("a", ForwardingResult.DEGRADED));
    run(Duration.ofSeconds(3), KubeletResult.UNREACHABLE);

    assertThat(failure()).isEqualTo("kubelet");
  }

  @Test
  void partitionedSpeaker_blamesNoNode() {
    run(Duration.ofMinutes(1), KubeletResult.ANSWERS);

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.heartbeat("c", HeartbeatStatus.SILENT, 0);
    nodes.neighborProbe("a", true);
    nodes.forwarding(Map.of("a", ForwardingResult.DEGRADED));
    run(Duration.ofMinutes(1), KubeletResult.UNREACHABLE);
    assertThat(failure()).isEqualTo("none");

    // The network returns, and one node is heard a second before the other.
    nodes.heartbeat("c", HeartbeatStatus.HEARD, 1);
    run(Duration.ofSeconds(1), KubeletResult.UNREACHABLE);
    assertThat(failure()).isEqualTo("none");
  }

  @ParameterizedTest
  @CsvSource({"SILENT, none", "HEARD, kubelet"})
  void fourNodes_halfOfThemBlameNoNode_butThreeDo(HeartbeatStatus fourth, String failure) {
    reports.put("d", new SpeakerReport("d", new MemberId("10.0.0.4:7946#1"), List.of(), false, 1));
    nodes.reports(reports);
    nodes.watch(Set.of("a", "c", "d"));
    nodes.heartbeat("d", HeartbeatStatus.HEARD, 1);
    run(Duration.ofMinutes(1), KubeletResult.ANSWERS);

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.heartbeat("d", fourth, 1);
    nodes.neighborProbe("a", true);
    nodes.forwarding(Map.of("a", ForwardingResult.DEGRADED));
    run(Duration.ofMinutes(1), KubeletResult.UNREACHABLE);

    assertThat(failure()).isEqualTo(failure);
  }

  @Test
  void failure_endsWhenASpeakerIsHeard_whichThenReportsItsOwn() {
    run(Duration.ofMinutes(1), KubeletResult.ANSWERS);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    run(Duration.ofSeconds(10), KubeletResult.STOPPED);
    assertThat(failure()).isEqualTo("kubelet");

    nodes.heartbeat("a", HeartbeatStatus.HEARD, 2);
    assertThat(failure()).isEqualTo("none");
    assertThat(nodes.view().status("a"))
        .as("its process has not joined")
        .isEqualTo(NodeStatus.RESTARTED);

    reports.put(
        "a",
        reports
            .get("a")
            .withChecks(
                Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING)), CheckReport.NONE));
    assertThat(failure()).isEqualTo("forwarding");
  }

  @Test
  void clusterFailureDetector_countsOnlyForNodesThatWereNeverHeard() {
    nodes.unreachable(Set.of("a", "new"));
    now += Duration.ofSeconds(3).toNanos();

    assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.UP);
    assertThat(nodes.view().status("new")).isEqualTo(NodeStatus.NODE_DOWN);
    assertThat(nodes.view().entry("new").heartbeat())
        .as("downing needs two detectors")
        .isEqualTo(HeartbeatStatus.UNKNOWN);

    nodes.unreachable(Set.of());
    assertThat(nodes.view().status("new")).isEqualTo(NodeStatus.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: whether its report and its Node exist, how it responds, and whether it is down.
    "false, false, NEVER_REACHED, false",
    "false, true,  ANSWERS,       false",
    "false, true,  NEVER_REACHED, true",
    "true,  false, NEVER_REACHED, true",
  })
  void deadNodesReportIsRemoved_itIsDownUntilItIsDeletedOrAnswers(
      boolean reported, boolean exists, SpeakerlessNode.Status status, boolean down) {
    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    assertThat(nodes.view().down()).containsExactly("a");

    nodes.reports(reported ? reports : Map.of());
    nodes.listed(new NodeList(1, Map.of(exists ? "a" : "c", new NodeList.Entry(List.of(), false))));
    nodes.speakerless(
        Map.of("a", new SpeakerlessNode(IpAddress.parse("10.0.0.1"), status, now, true)));

    assertThat(nodes.view().down().contains("a")).isEqualTo(down);
  }
}
