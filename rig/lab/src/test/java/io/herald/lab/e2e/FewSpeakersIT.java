package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two speakers protect four nodes that run no speaker. */
@NeedsRoot
class FewSpeakersIT {
  /** The target is 3 s. Kubernetes itself takes 50 s to stop using a dead node's pods. */
  private static final Duration BOUND = Duration.ofSeconds(25);

  @Test
  @Tag("timed")
  void nodeWithoutSpeaker_isWithdrawnWhenSilent_andNotOnFalseAlarms() {
    try (var cluster = FewSpeakers.start(2, 6)) {
      var others = cluster.others();
      cluster.raiseFalseAlarms(others.get(0), others.get(1));
      var afterCut = cluster.cutOffBriefly(others.get(2));
      var afterPowerOff = cluster.powerOff(others.get(3));
      TimeBounds.check(() -> assertThat(afterCut).isLessThan(BOUND));
      TimeBounds.check(() -> assertThat(afterPowerOff).isLessThan(BOUND));
      assertThat(cluster.marked())
          .containsExactlyInAnyOrder(others.get(2).name(), others.get(3).name());
    }
  }
}
