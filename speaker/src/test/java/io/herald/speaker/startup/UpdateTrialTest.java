package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.pods.PodUpdate;
import io.herald.speaker.http.StateRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateTrialTest {
  private static final PodUpdate NEW_POD = new PodUpdate(0, "320Mi");

  private final StateRegistry state = new StateRegistry();
  private final UpdateTrial trial = new UpdateTrial(Duration.ofSeconds(40));
  private int now;

  @ParameterizedTest
  @CsvSource({"0, 40", "1, 81", "2, 121", "50, 241"})
  void workingSpeaker_isReadyAfterATrial_thatGrowsWithItsRestarts(int restarts, int seconds) {
    assertThat(run(new PodUpdate(restarts, "320Mi"), 1000)).isEqualTo(seconds);
    assertThat(state.notReady()).isEmpty();
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void speakerStopsWorking_theTrialStartsAgain() {
    run(NEW_POD, 35);
    state.readiness("plan", () -> "missing");
    run(NEW_POD, 100);
    state.readiness("plan", () -> "");

    assertThat(state.notReady()).containsOnlyKeys("update");
    assertThat(run(NEW_POD, 1000)).isEqualTo(40);
  }

  @Test
  void anotherContainerRestarts_theTrialStartsAgain() {
    run(NEW_POD, 35);

    assertThat(run(new PodUpdate(1, "320Mi"), 1000)).isEqualTo(81);
  }

  @ParameterizedTest
  @CsvSource({
    "100Mi, true",
    "128M, true",
    "104857600, true",
    "107374182400m, true",
    "128Mi, false",
    "1Gi, false",
    "1e9, false",
    "0, false",
    "'', false"
  })
  void memoryLimitThatIsTooLow_keepsThePodUnready_andIsAProblem(String limit, boolean tooLow) {
    assertThat(run(new PodUpdate(0, limit), 1000)).isEqualTo(tooLow ? 1000 : 40);
    assertThat(state.problems())
        .hasSize(tooLow ? 1 : 0)
        .allSatisfy(problem -> assertThat(problem.message()).contains("limits.memory " + limit));
  }

  /** Returns the seconds until the trial ends, or the limit. */
  private int run(PodUpdate update, int limit) {
    int seconds = 0;
    while (seconds < limit && trial.publish(update, "node", state, Duration.ofSeconds(now++))) {
      assertThat(state.notReady()).containsKey("update");
      seconds++;
    }
    return seconds;
  }
}
