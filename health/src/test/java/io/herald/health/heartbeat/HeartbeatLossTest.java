package io.herald.health.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatLossTest {

  @ParameterizedTest
  @CsvSource({"0, 0, 0", "0.1, 5, 15", "0.5, 40, 60", "0.85, 76, 90"})
  void loss_isMeasuredDespitePauses(double loss, int min, int max) {
    Random random = new Random(1);
    HeartbeatLoss sender = new HeartbeatLoss();
    HeartbeatLoss receiver = new HeartbeatLoss();
    long time = 0;
    for (int i = 0; i < 12 * HeartbeatLoss.WINDOW; i++) {
      time += 50_000 + random.nextInt(500_000);
      long sequence = sender.nextSequence(time);
      assertThat(sequence).isBetween(time, time + 15);
      if (random.nextDouble() >= loss) {
        receiver.received(1, sequence);
      }
    }

    assertThat(receiver.percent()).isBetween(min, max);
  }

  @ParameterizedTest
  @CsvSource({"1", "150", "299"})
  void peerIsReplaced_noWindowShowsALoss(int earlierHeartbeats) {
    Random random = new Random(1);
    HeartbeatLoss receiver = new HeartbeatLoss();
    for (int incarnation = 1; incarnation <= 20; incarnation++) {
      HeartbeatLoss sender = new HeartbeatLoss();
      boolean last = incarnation == 20;
      long time = random.nextInt(500_000);
      for (int i = 0; i < (last ? 2 * HeartbeatLoss.WINDOW : earlierHeartbeats); i++) {
        time += 50_000 + random.nextInt(1000);
        receiver.received(incarnation, sender.nextSequence(time));
        assertThat(receiver.percent()).isZero();
      }
    }
  }
}
