package io.herald.health.deadnodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WithdrawnPodsTest {
  private static final Withdrawn NOTHING_LEFT = withdrawn("second", 0, "");

  private long now;
  private final WithdrawnPods withdrawnPods = new WithdrawnPods(() -> now);

  private static Withdrawn withdrawn(String by, int pods, String problem) {
    return new Withdrawn("dead", Instant.EPOCH, by, pods, 0, problem);
  }

  @Test
  void withdrawn_byASecondSpeakerThatFindsNothingLeft_firstReportIsKept() {
    Withdrawn first = withdrawn("first", 3, "");
    withdrawnPods.withdrawn(first);
    withdrawnPods.withdrawn(NOTHING_LEFT);
    assertThat(withdrawnPods.dead()).containsExactly(first);
  }

  @Test
  void withdrawn_afterAProblem_replacesIt() {
    withdrawnPods.withdrawn(withdrawn("first", 0, "the API server does not answer"));
    withdrawnPods.withdrawn(NOTHING_LEFT);
    assertThat(withdrawnPods.dead()).containsExactly(NOTHING_LEFT);
  }

  @ParameterizedTest
  @CsvSource({"7, 1", "60, 0"})
  void withdrawn_whileTheNodeIsHeard_isListedOnlyIfItsHeartbeatsEndSoon(int seconds, int listed) {
    withdrawnPods.update(facts(HeartbeatStatus.HEARD));
    withdrawnPods.withdrawn(NOTHING_LEFT);
    assertThat(withdrawnPods.dead()).isEmpty();

    now += Duration.ofSeconds(seconds).toNanos();
    withdrawnPods.update(facts(HeartbeatStatus.UNKNOWN));

    assertThat(withdrawnPods.dead()).hasSize(listed);
  }

  private static Facts facts(HeartbeatStatus heartbeat) {
    var entry = new NodeView.Entry(NodeStatus.UNKNOWN, 0, heartbeat, false, false, "");
    return new Facts(
        "self", Map.of(), NodeList.NONE, new NodeView(Map.of("dead", entry), Set.of(), Map.of()));
  }
}
