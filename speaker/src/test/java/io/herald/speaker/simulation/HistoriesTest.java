package io.herald.speaker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.FixedSeeds;
import io.herald.speaker.simulation.traffic.Tally;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random histories, whose seeds are fixed unless others are requested ({@link FixedSeeds}).
 * {@code -Dsimulation.histories=N} sets their number. A failure lists each failed seed, and prints
 * the last events of the first.
 */
@Tag("simulation")
class HistoriesTest {
  @Test
  void anyHistory_harmsNoClient() {
    long count = Long.getLong("simulation.histories", 100);
    long first = FixedSeeds.seedOr(1);
    List<AssertionError> failures = new ArrayList<>();
    long requests = 0;
    long seconds = 0;
    long events = 0;
    for (long seed = first; seed < first + count; seed++) {
      History history = new History(seed);
      try {
        requests += history.run().tally.requests;
      } catch (AssertionError e) {
        Trace.print(e.getMessage().lines().findFirst().orElseThrow());
        failures.add(e);
      }
      seconds += history.world.now / (1000 * World.MS);
      events += history.world.steps;
    }
    Trace.print(
        "histories: %d from seed %d, %d failed; %d simulated seconds, %d events, %d requests"
            .formatted(count, first, failures.size(), seconds, events, requests));

    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    assertThat(requests).isGreaterThanOrEqualTo(count * 50);
  }

  @Test
  @Tag("scale")
  void sameSeed_sameHistory() {
    assertThat(outcomeOf(new History(2))).isEqualTo(outcomeOf(new History(2)));
  }

  private static String outcomeOf(History history) {
    Tally tally = history.run().tally;
    return history.world.steps + " events, " + tally + "\n" + history.world.timeline;
  }
}
