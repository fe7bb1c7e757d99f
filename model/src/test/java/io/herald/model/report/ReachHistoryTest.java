package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReachHistoryTest {

  /** R is an answer from another node, L one from the probed node, and a dash is a miss. */
  @ParameterizedTest
  @CsvSource({
    "'', none",
    "R, remote",
    "L, local",
    "---------, none",
    "----------, silent",
    "R----, remote",
    "R-----, none",
    "R----------, silent",
    "----------R, remote",
    "R-L--L-L-L, remote",
    "R-L--L-L-L-, local-only",
    "L-L-L, none",
    "LLLL-LLLLL, local",
    "--LLLLLLLLL, local-only",
    "--LLLLLLLLLL, local"
  })
  void reach_followsTheLastTenProbes(String probes, String expected) {
    ReachHistory history = ReachHistory.EMPTY;
    for (int i = 0; i < probes.length(); i++) {
      if (probes.charAt(i) == '-') {
        history = history.withMiss();
      } else {
        history = history.withAnswer(probes.charAt(i) == 'R');
      }
    }
    assertThat(history.reach().map(PodReach::label).orElse("none")).isEqualTo(expected);
  }
}
