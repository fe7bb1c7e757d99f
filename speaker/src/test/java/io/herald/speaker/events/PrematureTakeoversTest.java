package io.herald.speaker.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.ClusterState;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import io.herald.model.testing.Takeovers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrematureTakeoversTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the defaults,             0, 5, TCP,  false, 0",
    "an explicit delay of 0s,  0, 0, TCP,  false, 1",
    "an explicit delay of 5s,  5, 0, TCP,  false, 0",
    "only DNS,                 0, 0,    ,  false, 0",
    "UDP flows,                0, 0, UDP,  true,  1",
    "the connections survive,  0, 0, TCP,  true,  0"
  })
  void ownerReturnsSoon(
      String name, int delay, int proof, @Nullable SessionKind kind, boolean survive, int reports) {
    Assignment address =
        Takeovers.address("a", "b")
            .withSessions(kind == null ? PlannedSessions.of() : PlannedSessions.of(kind));
    ClusterState cluster = new ClusterState();
    cluster.updatePlan(Takeovers.plan(address));
    cluster.updateSpeakers(Map.of("b", Takeovers.passing("b", survive ? "a" : "c")));
    List<String> events = new ArrayList<>();
    var timing = new TakeoverTiming(Duration.ofSeconds(delay), Duration.ofSeconds(proof));
    var takeovers = new PrematureTakeovers("b", cluster, timing, events::add, () -> 0);

    takeovers.tookOver(address.address());
    takeovers.nodeReturned("a");

    assertThat(events)
        .hasSize(reports)
        .allMatch(event -> event.contains("HERALD_LIVENESS_TAKEOVER_DELAY"));
    assertThat(takeovers.count()).isEqualTo(reports);
  }
}
