package io.herald.health.deadnodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class WithdrawnPodsTest {
  private static final Withdrawn NOTHING_LEFT = withdrawn("second", 0, "");

  private final WithdrawnPods withdrawnPods = new WithdrawnPods();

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
}
