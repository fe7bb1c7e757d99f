package io.herald.health.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a speaker probes the kubelet of node "b", and when it waits for that node. */
class ProbeScheduleTest {
  private static final SpeakerReport REPORT =
      new SpeakerReport("b", new MemberId("192.0.2.2:7946#1"), List.of(), false, 1);

  private long now = Duration.ofDays(1).toNanos();
  private final NodeStates states = new NodeStates("a", true, () -> now);

  @BeforeEach
  void watchNode() {
    states.reports(Map.of("b", REPORT));
    states.watch(Set.of("b"));
  }

  @ParameterizedTest
  @CsvSource({
    "NO_PROCESS, ANSWERS, 999, 0",
    "NO_PROCESS, ANSWERS, 1000, 1",
    "HEARD, UNREACHABLE, 29999, 0",
    "HEARD, UNREACHABLE, 30000, 1",
    "HEARD, ANSWERS, 30000, 0"
  })
  void kubelet_isProbedAgainAfterItsInterval(
      HeartbeatStatus heartbeat, KubeletResult result, int millis, int probes) {
    states.heartbeat("b", HeartbeatStatus.HEARD, 1);
    states.heartbeat("b", heartbeat, 1);
    assertThat(states.kubeletsToProbe()).containsExactly(REPORT);
    assertThat(states.kubeletsToProbe()).as("during a probe").isEmpty();

    states.kubelet("b", result);
    now += Duration.ofMillis(millis).toNanos();

    assertThat(states.kubeletsToProbe()).hasSize(probes);
  }

  @Test
  void nodeThatWasNeverHeard_awaitsConfirmationOnlyDuringTheGracePeriod() {
    states.heartbeat("b", HeartbeatStatus.SILENT, 0);
    assertThat(states.awaitingConfirmation()).containsExactly(REPORT);

    now += NodeState.STARTUP_GRACE.toNanos();
    assertThat(states.awaitingConfirmation()).isEmpty();
  }
}
