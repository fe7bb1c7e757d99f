package io.herald.model.sessions;

import static io.herald.model.testing.Takeovers.address;
import static io.herald.model.testing.Takeovers.passing;
import static io.herald.model.testing.Takeovers.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the takeover of an address that "a" owns, with the standbys "b" and "c". */
class TakeoverHarmTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                           | kinds        | b reaches | former | other node     | result
          the probes return                | TCP          | a c       | -      | c UP           | CONNECTIONS_SURVIVE
          a filter drops them              | TCP          | c         | -      | c UP           | CUTS_TCP
          only DNS                         | ''           | -         | -      | c UP           | NO_CONNECTIONS
          SCTP                             | TCP SCTP     | a c       | -      | c UP           | CUTS_SCTP
          HTTP/3                           | TCP UDP      | a c       | -      | c UP           | CUTS_UDP
          affinity                         | TCP AFFINITY | a c       | -      | c UP           | CUTS_AFFINITY
          unknown ports                    | TCP UNKNOWN  | a c       | -      | c UP           | UNKNOWN_PORTS
          a former owner is out of reach   | TCP          | a         | c      | c UP           | CUTS_TCP
          a former owner is dead           | TCP          | a         | c      | c NODE_DOWN    | CONNECTIONS_SURVIVE
          the standby was the former owner | TCP          | a         | b      | c UP           | CONNECTIONS_SURVIVE
          the first standby is dead        | TCP          | a c       | -      | b NODE_DOWN    | CUTS_TCP
          it lacks its speaker             | TCP          | a c       | -      | b SPEAKER_DOWN | CUTS_TCP
          """)
  void takeover(
      String name,
      String kinds,
      String reached,
      String former,
      String other,
      TakeoverHarm expected) {
    Assignment plain = address("a", "b", "c");
    var sessions =
        new PlannedSessions(
            Stream.of(kinds.split(" "))
                .filter(kind -> !kind.isEmpty())
                .map(SessionKind::valueOf)
                .collect(Collectors.toSet()),
            false);
    var planned =
        new Assignment(
            plain.address(),
            plain.services(),
            plain.candidates(),
            2,
            false,
            List.of(),
            List.of(former),
            false,
            sessions);
    var reports = Map.of("b", passing("b", reached.split(" ")), "c", passing("c", "b"));
    NodeView nodes = view(other.substring(0, 1), NodeStatus.valueOf(other.substring(2)));

    assertThat(MoveEffects.ofNextTakeover(planned, "a", reports, nodes)).contains(expected);
  }

  @Test
  void ownerHasAllPods_takeoverWaits_althoughItEndsNoSession() {
    Assignment planned =
        address("a", "b").withSessions(new PlannedSessions(Set.of(SessionKind.TCP), true));
    var reports = Map.of("b", passing("b", "a"));

    assertThat(MoveEffects.ofNextTakeover(planned, "a", reports, NodeView.EMPTY))
        .contains(TakeoverHarm.NO_OTHER_POD);
    assertThat(MoveEffects.endsSessionsOn("a", plan(planned), reports, NodeView.EMPTY)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"UP, false", "NODE_DOWN, true"})
  void standby_hasSessions_onceTheOwnerIsDown(NodeStatus owner, boolean expected) {
    assertThat(
            MoveEffects.endsSessionsOn(
                "b", plan(address("a", "b", "c")), Map.of(), view("a", owner)))
        .isEqualTo(expected);
  }

  /** The standby may be back by the time that the others learn of the owner's fault. */
  @Test
  void noStandbyRuns_losingTheAddressStillEndsItsSessions() {
    NodeView nodes = view("b", NodeStatus.NODE_DOWN);

    assertThat(MoveEffects.endsSessionsOn("a", plan(address("a", "b")), Map.of(), nodes)).isTrue();
    assertThat(MoveEffects.endsSessionsOn("a", plan(address("a")), Map.of(), nodes)).isFalse();
  }

  private static NodeView view(String node, NodeStatus status) {
    var entry = new NodeView.Entry(status, 0, HeartbeatStatus.UNKNOWN, false, false, "");
    return new NodeView(Map.of(node, entry), Set.of(), Map.of());
  }
}
