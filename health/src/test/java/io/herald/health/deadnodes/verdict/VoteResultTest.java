package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteResultTest {

  @ParameterizedTest
  @CsvSource({
    // Columns: voters, other speakers asked, voters to which the node is silent, whether other
    // hosts are heard, verdict.
    "3, 1, 2, false, DEAD",
    "3, 1, 1, true, UNSURE",
    "3, 0, 1, true, UNSURE",
    // Half of the nodes are unreachable, and it is unclear which half has failed.
    "4, 1, 2, true, UNSURE",
    "4, 2, 3, true, DEAD",
    "5, 3, 3, false, DEAD",
    "5, 3, 2, true, UNSURE",
    // With two nodes the remaining one decides, unless its own cable may be at fault.
    "2, 0, 1, true, DEAD",
    "2, 0, 1, false, UNSURE",
    "2, 0, 0, true, UNSURE",
    // One or two speakers vote on a node without a speaker.
    "1, 0, 1, true, DEAD",
    "1, 0, 1, false, UNSURE",
    "2, 1, 2, false, DEAD",
    "2, 1, 1, true, UNSURE",
  })
  void verdict(int seats, int asked, int silent, boolean others, VoteResult expected) {
    assertThat(VoteResult.of(seats, asked, silent, others)).isEqualTo(expected);
  }
}
