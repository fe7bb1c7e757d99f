package io.herald.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CpuThrottleTest {

  private static final long MS = 1_000_000;

  /** The start time is far from zero, as nanoTime may be. */
  private static final long START = Long.MAX_VALUE - 10 * MS;

  private final CpuThrottle throttle = new CpuThrottle(START);

  private long now = START;

  @Test
  void idle_nextPassStartsImmediately() {
    assertThat(throttle.requiredPause(now)).isZero();
  }

  @Test
  void passesCausedByOneService_runWithoutAPause() {
    for (int i = 0; i < 4; i++) {
      work(125);
      assertThat(throttle.requiredPause(now)).isZero();
    }
  }

  @Test
  void creditExceeded_pausesFourTimesAsLong() {
    work(700);
    assertThat(throttle.requiredPause(now)).isEqualTo(Duration.ofMillis(800));
    now += 400 * MS;
    assertThat(throttle.requiredPause(now)).isEqualTo(Duration.ofMillis(400));
    now += 400 * MS;
    assertThat(throttle.requiredPause(now)).isZero();
  }

  @Test
  void longIdlePeriod_earnsNoExtraCredit() {
    now += 3_600_000 * MS;
    work(520);
    assertThat(throttle.requiredPause(now)).isEqualTo(Duration.ofMillis(80));
  }

  @Test
  void waitingForTheCpu_doesNotCountAsWork() {
    throttle.recordPass(now, 700 * MS, now + 5000 * MS);
    now += 5000 * MS;
    assertThat(throttle.requiredPause(now)).isEqualTo(Duration.ofMillis(800));
  }

  /** A stream of changes gets a fifth of the time, regardless of how long a pass takes. */
  @Test
  void continuousChanges_takeAFifthOfTheTime() {
    for (int pass : new int[] {1, 5, 40, 700}) {
      CpuThrottle busy = new CpuThrottle(0);
      long at = 0;
      long worked = 0;
      while (at < 300_000 * MS) {
        busy.recordPass(at, pass * MS, at + pass * MS);
        worked += pass * MS;
        at += pass * MS;
        at += Math.max(MS / 10, busy.requiredPause(at).toNanos());
      }
      assertThat((double) worked / at).as("passes of %d ms", pass).isBetween(0.14, 0.21);
    }
  }

  private void work(int millis) {
    throttle.recordPass(now, millis * MS, now + millis * MS);
    now += millis * MS;
  }
}
