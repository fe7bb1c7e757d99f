package io.herald.allocator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReportsTest {

  private static final Link ETH0 =
      new Link("eth0", 2, MacAddress.parse("02:00:00:00:00:01"), true, true, List.of());

  private final List<Event> events = new ArrayList<>();
  private final NodeReports reports = new NodeReports(events::add);

  private static SpeakerReport speaker(String node, boolean leaving, Link... links) {
    return new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(links), leaving);
  }

  @Test
  void nodeWithoutInterface_causesOneEventOnTheNodeUntilFixed() {
    reports.report(List.of(speaker("a", false, ETH0), speaker("b", false)));
    reports.report(List.of(speaker("a", false, ETH0), speaker("b", false)));

    assertThat(events).hasSize(1);
    assertThat(events.get(0).regarding()).hasToString("Node b");
    assertThat(events.get(0).reason()).isEqualTo("NoUsableInterface");
    assertThat(events.get(0).message()).contains("herald.network.excluded-interfaces");
    assertThat(events.get(0).node()).isEqualTo("b");

    reports.report(List.of(speaker("a", false, ETH0), speaker("b", false, ETH0)));
    assertThat(events).hasSize(1);

    reports.report(List.of(speaker("b", false)));
    assertThat(events).hasSize(2);
  }

  @Test
  void leavingNode_causesNoEvent() {
    reports.report(List.of(speaker("b", true)));

    assertThat(events).isEmpty();
  }

  /** Each step is the check that "a" fails, or its status while it fails none. */
  @ParameterizedTest
  @CsvSource({
    "UP UP, ''",
    "FORWARDING FORWARDING, Failed",
    "FORWARDING UP UP FORWARDING, Failed Passed Failed",
    "FORWARDING KUBELET, Failed Failed",
    "KUBELET NODE_DOWN UNKNOWN, Failed",
    "KUBELET NODE_DOWN SPEAKER_DOWN, Failed Passed"
  })
  void failedCheck_causesOneEvent_andSoDoesTheRecovery(String steps, String expected) {
    for (String step : steps.split(" ")) {
      boolean fails = Set.of("FORWARDING", "KUBELET").contains(step);
      NodeStatus status = fails ? NodeStatus.UP : NodeStatus.valueOf(step);
      NodeView view =
          new NodeView(
              Map.of("a", new NodeView.Entry(status, 0, HeartbeatStatus.UNKNOWN, false, false, "")),
              Set.of(),
              fails ? Map.of("a", NodeFailure.of(NodeFailure.Check.valueOf(step))) : Map.of());
      reports.reportChecks(view, Set.of("a"), Set.of());
    }

    assertThat(
            String.join(" ", events.stream().map(Event::reason).toList()).replace("NodeCheck", ""))
        .isEqualTo(expected);
  }
}
