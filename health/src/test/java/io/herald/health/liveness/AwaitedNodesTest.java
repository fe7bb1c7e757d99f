package io.herald.health.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.liveness.OwnConnectivity.Lan;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.MemberId;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the silent node a keeps its addresses. */
class AwaitedNodesTest {

  private long now = Duration.ofDays(1).toNanos();

  /** A step is a number of seconds, the result of a check, or the return of node c. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no result yet,                   a c, 0,                                     true",
    "the router answers,              a c, HEARD,                                 false",
    "no host to ask,                  a c, UNKNOWN,                               false",
    "another speaker was only late,   a c, c,                                     false",
    "cut off for long,                a c, SILENT 600 SILENT,                     true",
    "the other port is still down,    a c, NO_CARRIER 10 HEARD 1 c 3,             true",
    "the other port stays down,       a c, NO_CARRIER 10 HEARD 1 c 4,             false",
    "a short outage,                  a c, SILENT 1 c 1,                          false",
    "the neighbors were forgotten,    a c, NO_CARRIER 10 UNKNOWN 30,              true",
    "cut off after the first check,   a,   HEARD 1 NO_CARRIER 7 HEARD 1,          true",
    "the router answers unreliably,   a c, HEARD 1 SILENT 1 HEARD 1 SILENT,       false",
    "one of two nodes is cut off,     a,   SILENT 4 SILENT,                       true",
    "the router died with the peer,   a,   SILENT 5 SILENT,                       false",
    "one of two nodes was unplugged,  a,   NO_CARRIER 60 NO_CARRIER 4 SILENT,     true"
  })
  void allSpeakersFallSilent(String name, String peers, String steps, boolean awaited) {
    NodeStates states = hearing(Duration.ZERO, peers.split(" "));
    states.lostContact();
    Stream.of(peers.split(" ")).forEach(peer -> states.heartbeat(peer, HeartbeatStatus.SILENT, 0));
    states.view();

    for (String step : steps.split(" ")) {
      if (step.equals("c")) {
        states.heartbeat("c", HeartbeatStatus.HEARD, 1);
      } else if (step.matches("\\d+")) {
        now += Duration.ofSeconds(Long.parseLong(step)).toNanos();
      } else {
        states.lanChecked(Lan.valueOf(step));
      }
    }

    assertThat(states.view().awaited().contains("a")).isEqualTo(awaited);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, false", "4, 3, true", "4, 4, false"})
  void takeoverDelay_appliesToSilenceAndToFailedChecks(int delay, int elapsed, boolean waits) {
    NodeStates states = hearing(Duration.ofSeconds(delay), "a", "c");
    states.heartbeat("a", HeartbeatStatus.SILENT, 0);
    var failing =
        new SpeakerReport("c", new MemberId("10.0.0.3:1#1"), List.of(), false)
            .withChecks(
                Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING)), CheckReport.NONE);
    states.reports(Map.of("c", failing));
    states.view();

    now += Duration.ofSeconds(elapsed).toNanos();

    assertThat(states.view().awaited().contains("a")).isEqualTo(waits);
    assertThat(states.view().failures().isEmpty()).isEqualTo(waits);
  }

  @ParameterizedTest
  @CsvSource({"4, false", "5, true"})
  void ownOutage_provesNothingAboutTheOtherNode(int secondsAfterwards, boolean proven) {
    NodeStates states =
        new NodeStates("self", true, TakeoverTiming.waitingFor(Duration.ofSeconds(5)), () -> now);
    states.watch(Set.of("a"));
    states.heartbeat("a", HeartbeatStatus.HEARD, 1);
    states.lostContact();
    states.heartbeat("a", HeartbeatStatus.SILENT, 0);
    states.lanChecked(Lan.SILENT);
    states.view();
    now += Duration.ofSeconds(2).toNanos();
    states.lanChecked(Lan.HEARD);

    now += Duration.ofSeconds(secondsAfterwards).toNanos();

    assertThat(states.view().hasFailed("a")).isEqualTo(proven);
    assertThat(states.needsLanCheck()).isEqualTo(!proven);
  }

  private NodeStates hearing(Duration delay, String... peers) {
    NodeStates states =
        new NodeStates("self", true, new TakeoverTiming(delay, Duration.ZERO), () -> now);
    states.watch(Set.of(peers));
    Stream.of(peers).forEach(peer -> states.heartbeat(peer, HeartbeatStatus.HEARD, 1));
    return states;
  }
}
