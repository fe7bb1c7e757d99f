package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StepTest {
  private static final List<Trouble> ALL = List.of(Trouble.values());

  private static List<Step> steps(long seed) {
    return steps(seed, ALL, TroubleCommand.USUAL_RESETS);
  }

  private static List<Step> steps(long seed, List<Trouble> possible, int resets) {
    return IntStream.rangeClosed(1, 400)
        .mapToObj(i -> Step.of(seed, i, 3, possible, resets))
        .toList();
  }

  private static List<Step.Hit> hits(int resets) {
    return steps(7, ALL, resets).stream().flatMap(step -> step.hits().stream()).toList();
  }

  @Test
  void sameSeed_producesTheSameSteps_andAnotherSeedDifferentOnes() {
    assertThat(steps(7)).isEqualTo(steps(7)).isNotEqualTo(steps(8));
  }

  @Test
  void longRun_includesEveryFault() {
    var seen = EnumSet.noneOf(Trouble.class);
    steps(7).forEach(step -> step.hits().forEach(hit -> seen.add(hit.trouble())));
    assertThat(seen).containsAll(ALL);
    assertThat(steps(7)).anyMatch(step -> step.hits().size() == 2);
  }

  @Test
  void apiChanges_beginBeforeTheApiServerMayStop() {
    for (var step : steps(7)) {
      var orders = step.hits().stream().map(hit -> hit.trouble().isOrder()).toList();
      assertThat(orders).isNotEqualTo(List.of(false, true));
    }
  }

  @Test
  void writeFaults_beginAfterApiChanges_andBeforeTheApiServerStops() {
    var inOrder = List.of(Trouble.SERVICES, Trouble.REFUSED_WRITES, Trouble.API);
    for (var step : steps(7, inOrder, 0)) {
      assertThat(step.hits().stream().map(hit -> inOrder.indexOf(hit.trouble()))).isSorted();
    }
  }

  @Test
  void aReset_repairsOnlyLastingFaultsOfAPoweredNode() {
    assertThat(hits(100).stream().filter(Step.Hit::reset).map(Step.Hit::trouble))
        .contains(Trouble.HUNG, Trouble.STOPPED, Trouble.CABLE, Trouble.SPEAKER_PAUSES)
        .doesNotContain(
            Trouble.POWER, Trouble.API, Trouble.KILL, Trouble.DRAIN, Trouble.SLOW_WRITES);
    assertThat(hits(0)).noneMatch(Step.Hit::reset);
    assertThat(hits(TroubleCommand.USUAL_RESETS))
        .filteredOn(hit -> hit.trouble().isNodeFailure())
        .extracting(Step.Hit::reset)
        .contains(true, false);
  }

  @Test
  void reset_isReported_andMayBreakTheConnectionsOfItsNode() {
    var reset = new Step.Hit(Trouble.SPEAKER_STANDSTILL, 0, true);

    assertThat(step(8, reset).text(List.of("a")))
        .isEqualTo("a's speaker is stopped (repaired by a reset), for 8.0 s");
    assertThat(reset.cutsItsNode()).isTrue();
    assertThat(new Step.Hit(Trouble.SPEAKER_STANDSTILL, 0).cutsItsNode()).isFalse();
  }

  @Test
  void failover_isExpectedOnlyForALongNodeFailureWithoutOtherFaults() {
    var hung = new Step.Hit(Trouble.HUNG, 2);
    var api = new Step.Hit(Trouble.API, 0);

    assertThat(step(8, hung).failedNode()).hasValue(2);
    assertThat(step(3, hung).failedNode()).isEmpty();
    assertThat(step(8, hung, api).failedNode()).isEmpty();
    assertThat(step(8, api).failedNode()).isEmpty();
  }

  @Test
  void cordon_keepsEveryConnection_andAnOutputFilterMayOnlyResetThem() {
    var cordon = new Step.Hit(Trouble.CORDON, 0);
    var filter = new Step.Hit(Trouble.OUTPUT_FILTER, 0);
    var power = new Step.Hit(Trouble.POWER, 1);

    assertThat(step(8, cordon).keepsEveryConnection()).isTrue();
    assertThat(step(8, cordon, filter).keepsEveryConnection()).isFalse();
    assertThat(step(8, filter).mayBreakAnySpreadConnection()).isTrue();
    assertThat(step(8, filter).leavesNoConnectionHanging()).isTrue();
    assertThat(step(8, filter, power).leavesNoConnectionHanging()).isFalse();
  }

  private static Step step(int seconds, Step.Hit... hits) {
    return new Step(1, List.of(hits), Duration.ofSeconds(seconds), Duration.ZERO);
  }

  @Test
  void rangesOfSteps_surviveFormattingAndParsing() {
    var numbers = List.of(3, 5, 6, 7, 9);
    assertThat(Story.ranges(numbers)).isEqualTo("3,5-7,9");
    assertThat(TroubleCommand.numbers("3,5-7,9")).isEqualTo(numbers);
  }
}
