package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllocatorHealthTest {

  private long now;
  private final AllocatorHealth health = new AllocatorHealth(() -> now);

  private void pass(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  /**
   * Each row has the failure times and the time of the check, in seconds since the first failure.
   */
  @ParameterizedTest
  @CsvSource({
    "0,     0,   false",
    "0 1,   2,   false",
    "0 1 3, 3,   true",
    "0 1 3, 300, true",
    "0 1 3, 301, false",
    "0 200 400, 400, false",
    "0 200 400 450, 450, true"
  })
  void problem_manyRecentFailures_isReported(String failures, int asked, boolean problem) {
    int last = 0;
    for (String at : failures.split(" ")) {
      pass(Integer.parseInt(at) - last);
      last = Integer.parseInt(at);
      health.failed(new IllegalStateException("why"));
    }
    pass(asked - last);
    assertThat(health.problem()).isEqualTo(problem ? "the allocator keeps failing: why" : "");
    assertThat(health.failures()).isEqualTo(failures.split(" ").length);
  }

  /**
   * Each row has the seconds without a sign of life, and the seconds the allocator has run on this
   * node.
   */
  @ParameterizedTest
  @CsvSource({"61, 100, 61", "61, 50, 0", "59, 100, 0", "500, -1, 0", "500, 90, 90"})
  void problem_silence_isReportedOnlyOnTheAllocatorsNode(int silent, int here, int said) {
    if (here > silent) {
      health.recordStart();
      pass(here - silent);
    }
    health.heartbeat();
    pass(silent - Math.max(0, Math.min(here, silent)));
    if (here >= 0 && here <= silent) {
      health.recordStart();
    }
    pass(Math.max(0, Math.min(here, silent)));
    assertThat(health.problem())
        .isEqualTo(said == 0 ? "" : "the allocator has been stuck for " + said + " s");
    assertThat(health.shouldStepDown()).isEqualTo(said != 0);
  }

  /** Failures of an earlier run on this node are no reason to step down from the current one. */
  @Test
  void shouldStepDown_countsOnlyFailuresSinceTheLastStart() {
    health.recordStart();
    for (int i = 0; i < AllocatorHealth.MAX_FAILURES; i++) {
      assertThat(health.shouldStepDown()).isFalse();
      health.failed(new IllegalStateException("why"));
    }
    assertThat(health.shouldStepDown()).isTrue();
    health.recordStop();
    assertThat(health.shouldStepDown()).isFalse();
    health.recordStart();
    assertThat(health.shouldStepDown()).isFalse();
    assertThat(health.problem()).isNotEmpty();
  }
}
