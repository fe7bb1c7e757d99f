package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdlePassesTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a small cluster,                  5, 1000, 60",
    "5000 Services,                  200, 1000,  5",
    "5000 Services that keep changing, 200,   60, 60",
  })
  void passes_inFiveMinutesAtRest(
      String what, long cpuMillis, long changeEverySeconds, int expected) {
    var idle = new IdlePasses(0);
    int passes = 0;
    for (long second = 0; second < 600; second += 5) {
      long now = Duration.ofSeconds(second).toNanos();
      if (second % changeEverySeconds == 0) {
        idle.recordActivity(now);
      }
      if (!idle.skips(now)) {
        idle.recordPass(Duration.ofMillis(cpuMillis).toNanos(), now);
        passes += second >= 300 ? 1 : 0;
      }
    }

    assertThat(passes).as(what).isEqualTo(expected);
  }
}
