package io.herald.health.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatLossTest {

  @ParameterizedTest
  @CsvSource({"true, 0, 0, 0", "true, 0.1, 5, 15", "true, 0.5, 40, 60", "false, 0, 0, 0"})
  void loss_isMeasuredDespitePauses_unlessTheSenderDoesNotCount(
      boolean counts, double loss, int min, int max) {
    Random random = new Random(1);
    HeartbeatLoss sender = new HeartbeatLoss();
    HeartbeatLoss receiver = new HeartbeatLoss();
    long time = 0;
    for (int i = 0; i < 4 * HeartbeatLoss.WINDOW; i++) {
      time += 50_000 + random.nextInt(500_000);
      long sequence = counts ? sender.nextSequence(time) : time;
      assertThat(sequence).isBetween(time, time + 15);
      if (random.nextDouble() >= loss) {
        receiver.received(1, sequence);
      }
    }

    assertThat(receiver.percent()).isBetween(min, max);
  }

  @ParameterizedTest
  @CsvSource({"false, 30", "false, 150", "false, 380", "true, 1", "true, 299"})
  void peerIsReplaced_noWindowShowsALoss(boolean earlierCounts, int earlierHeartbeats) {
    Random random = new Random(1);
    HeartbeatLoss receiver = new HeartbeatLoss();
    for (int incarnation = 1; incarnation <= 20; incarnation++) {
      HeartbeatLoss sender = new HeartbeatLoss();
      boolean last = incarnation == 20;
      long time = random.nextInt(500_000);
      for (int i = 0; i < (last ? 2 * HeartbeatLoss.WINDOW : earlierHeartbeats); i++) {
        time += 50_000 + random.nextInt(1000);
        receiver.received(incarnation, last || earlierCounts ? sender.nextSequence(time) : time);
        assertThat(receiver.percent()).isZero();
      }
    }
  }
}
