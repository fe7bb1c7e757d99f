package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.model.problem.Problem;
import io.herald.speaker.http.StateRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateTrialTest {
  private static final PodUpdate NEW_POD = update(0, "320Mi");

  private final StateRegistry state = new StateRegistry();
  private final UpdateTrial trial = new UpdateTrial(Duration.ofSeconds(40));
  private TrialFaults faults = TrialFaults.NONE;
  private boolean serves = true;
  private int now;

  private static Pod pod(String revision, boolean ready, int restarts, String limit) {
    return new Pod(
        "pod", "node", "", revision, Instant.EPOCH, false, ready, false, restarts, limit);
  }

  private static PodUpdate update(int restarts, String limit, Pod... updated) {
    return new PodUpdate(
        pod("new", false, restarts, limit),
        Stream.concat(Stream.of(pod("old", true, 3, "")), Stream.of(updated)).toList());
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: this pod's restarts; whether another pod of its revision is ready, and its restarts.
    "0, true,  0, 0",
    "0, false, 0, 40",
    "0, true,  1, 40",
    "1, true,  0, 81"
  })
  void laterSpeaker_isReadyAtOnce_unlessItsRevisionIsInDoubt(
      int restarts, boolean ready, int otherRestarts, int seconds) {
    Pod first = pod("new", true, 0, "");
    Pod second = pod("new", ready, otherRestarts, "");

    assertThat(run(update(restarts, "320Mi", first, second), 1000)).isEqualTo(seconds);
  }

  @Test
  void laterSpeaker_waitsUntilItServes_andGivesAFaultOfItsNodeOnePeriod() {
    PodUpdate later = update(0, "320Mi", pod("new", true, 0, ""));
    serves = false;
    assertThat(run(later, 100)).isEqualTo(100);

    serves = true;
    faults = new TrialFaults(List.of(), List.of(SpeakerPart.Kind.BGP.part()));
    assertThat(run(later, 1000)).isEqualTo(40);
  }

  @Test
  void lastSpeaker_isReadyAtOnce_evenIfItHasRestartedOrHasLittleMemory() {
    assertThat(run(new PodUpdate(pod("new", false, 0, "100Mi"), List.of()), 1000)).isZero();
    assertThat(run(new PodUpdate(pod("new", false, 2, ""), List.of()), 1000)).isLessThan(2);
  }

  @Test
  void lastSpeaker_withANewFault_stopsTheUpdate_andDoesNotAdviseUndo() {
    faults =
        new TrialFaults(
            List.of(new TrialFaults.Fault(SpeakerPart.Kind.FRR.part(), "no answer")), List.of());
    var last = new PodUpdate(pod("new", false, 0, ""), List.of(pod("new", true, 0, "")));

    assertThat(run(last, 1000)).isEqualTo(1000);
    assertThat(state.problems())
        .singleElement()
        .extracting(Problem::line, InstanceOfAssertFactories.STRING)
        .contains("FRR (no answer)", "restore the previous version");
  }

  @Test
  void faultOfTheRevision_stopsTheUpdate_andIsReportedIfItLasts() {
    faults =
        new TrialFaults(
            List.of(new TrialFaults.Fault(SpeakerPart.Kind.FRR.part(), "no answer")), List.of());
    run(NEW_POD, 30);
    assertThat(state.problems()).isEmpty();

    assertThat(run(NEW_POD, 1000)).isEqualTo(1000);
    assertThat(state.problems())
        .singleElement()
        .extracting(Problem::line, InstanceOfAssertFactories.STRING)
        .contains("FRR (no answer)", "kubectl herald undo", "before any node");

    faults = TrialFaults.NONE;
    assertThat(run(NEW_POD, 1000)).isEqualTo(40);
    assertThat(state.problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 40", "1, 81", "2, 121", "50, 241"})
  void workingSpeaker_isReadyAfterATrial_thatGrowsWithItsRestarts(int restarts, int seconds) {
    assertThat(run(update(restarts, "320Mi"), 1000)).isEqualTo(seconds);
    assertThat(state.notReady()).isEmpty();
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void speakerStopsWorking_theTrialStartsAgain() {
    run(NEW_POD, 35);
    serves = false;
    run(NEW_POD, 100);
    serves = true;

    assertThat(state.notReady()).containsOnlyKeys("update");
    assertThat(run(NEW_POD, 1000)).isEqualTo(40);
  }

  @Test
  void anotherContainerRestarts_theTrialStartsAgain() {
    run(NEW_POD, 35);

    assertThat(run(update(1, "320Mi"), 1000)).isEqualTo(81);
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
    assertThat(run(update(0, limit), 1000)).isEqualTo(tooLow ? 1000 : 40);
    assertThat(state.problems())
        .hasSize(tooLow ? 1 : 0)
        .allSatisfy(problem -> assertThat(problem.message()).contains("limits.memory " + limit));
  }

  /** Returns the seconds until the trial ends, or the limit. */
  private int run(PodUpdate update, int limit) {
    int seconds = 0;
    while (seconds < limit
        && trial.publish(update, serves, faults, state, Duration.ofSeconds(now++))) {
      assertThat(state.notReady()).containsKey("update");
      seconds++;
    }
    return seconds;
  }
}
