package io.herald.speaker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.FixedSeeds;
import io.herald.speaker.simulation.traffic.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random histories, whose seeds are fixed unless others are requested ({@link FixedSeeds}).
 * {@code -Dsimulation.histories=N} sets their number. A failure lists each failed seed, and prints
 * the last events of the first.
 */
@Tag("simulation")
class HistoriesTest {
  /** A limit that Herald's design notes state, and a part of the violation that shows it. */
  private record Limit(String violation, String description) {}

  /** The seeds up to 100 that show a stated limit. Exactly these must fail. */
  private static final Map<Long, Limit> LIMITS =
      Map.of(
          34L,
          new Limit(
              "is marked as not ready without proof",
              "A node without a speaker that is back for less than a second seems to stay silent."));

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
      Limit limit = LIMITS.get(seed);
      try {
        requests += history.run().tally.requests;
        if (limit != null) {
          failures.add(
              new AssertionError(history + " no longer shows its limit; remove it from LIMITS"));
        }
      } catch (AssertionError e) {
        String violation = e.getMessage().lines().findFirst().orElseThrow();
        Trace.print(violation);
        if (limit != null && violation.contains(limit.violation())) {
          Trace.print("  This is a stated limit: " + limit.description());
        } else {
          failures.add(e);
        }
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
    assertThat(requests).isGreaterThanOrEqualTo((count - LIMITS.size()) * 50);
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
