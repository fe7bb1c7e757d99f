package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.Clients.Group;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OnePodConnectionsTest {
  @ParameterizedTest
  @ValueSource(longs = {200, 1000, 3000})
  void patience_coversTheFirstRetransmissionAfterTheServiceHasAnsweredFor5s(long firstTimeout) {
    for (long outage = 0; outage < 600_000; outage += 100) {
      long sent = 0;
      for (long pause = firstTimeout; sent < outage + 5000; pause = Math.min(2 * pause, 120_000)) {
        sent += pause;
      }
      assertThat(Clients.patience(Duration.ofMillis(outage)))
          .isGreaterThan(Duration.ofMillis(sent - outage));
    }
  }

  @Test
  void patience_isShortForAClientThatHasJustSent_andBoundedForAnyOther() {
    assertThat(Clients.patience(Duration.ZERO)).hasSeconds(20);
    assertThat(Clients.patience(Duration.ofHours(1))).hasSeconds(135);
  }

  @Test
  void onlyGroupsWithThatEnding_areDescribed() {
    var outcomes =
        Map.of(
            new Group(Kind.TALKING, "192.0.2.1"),
                outcomes(Ending.FINISHED, Ending.RESET, Ending.CLOSED),
            new Group(Kind.LISTENING, "192.0.2.1"), outcomes(Ending.HUNG, Ending.RESET));

    assertThat(OnePodConnections.describe(outcomes, Ending.HUNG, Map.of("192.0.2.1", "a"), "hang"))
        .containsExactly("a: 1 of 2 listening connections to 192.0.2.1 hang");
  }

  @Test
  void step_cutsOnlyTheNodeWhosePodsItAffects() {
    var hits = List.of(new Step.Hit(Trouble.POWER, 2), new Step.Hit(Trouble.KILL, 0));
    var step = new Step(1, hits, Duration.ofSeconds(8), Duration.ZERO);

    assertThat(Stream.of(0, 1, 2).filter(step::cuts)).containsExactly(2);
  }

  private static List<Outcome> outcomes(Ending... endings) {
    return Stream.of(endings).map(ending -> new Outcome("node", ending, 0)).toList();
  }
}
