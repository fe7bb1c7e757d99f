package io.herald.cluster.week;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.week.WeekStep.Action;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WeekStepTest {
  private static final List<String> NODES = List.of("a", "b");
  private static final List<Change> ALL = List.of(Change.values());

  @Test
  void step_dependsOnlyOnItsSeedAndNumber() {
    assertThat(WeekStep.of(7, 3, NODES, ALL))
        .isEqualTo(WeekStep.of(7, 3, NODES, ALL))
        .isNotEqualTo(WeekStep.of(7, 4, NODES, ALL))
        .isNotEqualTo(WeekStep.of(8, 3, NODES, ALL));
  }

  @Test
  void steps_includeEveryChange_andChangeNothingTwiceAtOnce() {
    var steps = IntStream.rangeClosed(1, 50).mapToObj(i -> WeekStep.of(1, i, NODES, ALL)).toList();

    assertThat(steps).flatMap(WeekStep::actions).extracting(Action::change).hasSameElementsAs(ALL);
    assertThat(steps)
        .allSatisfy(
            step -> assertThat(step.actions()).extracting(Action::subject).doesNotHaveDuplicates());
  }

  @Test
  void changesOfTheCluster_takeTurns() {
    var large = ALL.stream().filter(change -> !change.concernsOneApplication()).toList();

    assertThat(
            IntStream.rangeClosed(1, large.size()).mapToObj(i -> WeekStep.of(1, i, NODES, large)))
        .flatMap(WeekStep::actions)
        .extracting(Action::change)
        .containsExactlyInAnyOrderElementsOf(large);
  }

  @Test
  void noApplicationChanges_whileTheApiServerIsAway() {
    var possible = List.of(Change.UPDATE, Change.API_AWAY);

    assertThat(IntStream.rangeClosed(1, 20).mapToObj(i -> WeekStep.of(1, i, NODES, possible)))
        .filteredOn(step -> step.actions().get(0).change() == Change.API_AWAY)
        .isNotEmpty()
        .allSatisfy(step -> assertThat(step.actions()).hasSize(1));
  }

  @Test
  void faultsOfTcp_spareUdpApplications() {
    assertThat(WeekStep.of(1, 1, NODES, List.of(Change.BUSY)).actions())
        .isNotEmpty()
        .noneMatch(action -> action.subject().contains("udp"));
  }

  @Test
  void onlyAChangeOfTheCluster_isInEveryStep() {
    for (int i = 1; i <= 10; i++) {
      assertThat(WeekStep.of(1, i, NODES, List.of(Change.CORDON)).actions())
          .extracting(Action::change)
          .containsExactly(Change.CORDON);
    }
  }
}
