package io.herald.speaker.simulation.week;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.FixedSeeds;
import io.herald.speaker.simulation.week.Clients.Outcome;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that Herald breaks no connection while nothing is broken. The seeds are fixed unless
 * others are requested ({@link FixedSeeds}). {@code -Dsimulation.weeks=N} sets the number of seeds.
 * A failure prints its seed and the timeline.
 */
@Tag("simulation")
@Tag("slow")
class OrdinaryWeekTest {
  private static final int SEEDS = 2000;

  @Test
  void anySeed_ordinarySteps_breakNoConnection() {
    long seeds = Long.getLong("simulation.weeks", SEEDS);
    long first = FixedSeeds.seedOr(1);
    Map<Outcome, Integer> moves = new EnumMap<>(Outcome.class);
    for (long seed = first; seed < first + seeds; seed++) {
      Week.simulate(seed).forEach(outcome -> moves.merge(outcome, 1, Integer::sum));
    }
    print("ordinary weeks: %d seeds from %d; moves: %s".formatted(seeds, first, moves));

    // The test also requires moves, because a planner that never moved an address would satisfy the
    // rule too.
    if (seeds >= SEEDS) {
      assertThat(moves)
          .containsKeys(
              Outcome.NO_CONNECTIONS,
              Outcome.CONNECTIONS_SURVIVE,
              Outcome.OPERATOR_ASKED,
              Outcome.LAST_LOCAL_POD,
              Outcome.SUSPICION,
              Outcome.EMPTIED,
              Outcome.DEAD_PROXY);
    }
  }

  @SuppressWarnings("SystemOut")
  private static void print(String line) {
    System.out.println(line);
  }
}
