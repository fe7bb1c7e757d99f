package io.herald.cluster.spread;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private final Results results = Results.empty();

  @Test
  void goal_missedOnlyWithoutSpreading_passes() {
    results.add("broken", "0", target -> Value.none(target.spread() ? 0 : 200, 200));

    assertThat(results.passed()).isTrue();
    assertThat(results.rows())
        .extracting(Results.Row::cells)
        .containsOnly(List.of("200 of 200", "0 of 200", "200 of 200", "0 of 200"));
  }

  @Test
  void goal_missedByOneSpreadAddress_failsAndMarksItsRow() {
    results.add(
        "broken",
        "0",
        target ->
            Value.none(target.equals(new Target(Policy.Cluster, true, false, true)) ? 1 : 0, 200));

    assertThat(results.passed()).isFalse();
    assertThat(results.page().lines().filter(line -> line.contains("missed")))
        .singleElement()
        .asString()
        .contains("Cluster", "1 of 200");
  }

  @Test
  void case_notMeasured_fails() {
    results.errors().add("[bgp]: no route");

    assertThat(results.passed()).isFalse();
    assertThat(results.page()).contains("Not measured: [bgp]: no route");
  }
}
