package io.herald.allocator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.meta.ObjectRef;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionEventsTest {
  private static final Map<String, ObjectRef> PEERS =
      Map.of("tor", new ObjectRef("metallb.io/v1beta2", "BGPPeer", "herald", "tor", "1"));

  private final SessionEvents events = new SessionEvents();
  private long seconds;

  private List<String> hear(String problem, SessionState... sessions) {
    RouterReport report = new RouterReport("n1", problem, List.of(), List.of(sessions));
    return events.update(Map.of("n1", report), PEERS, seconds * 1_000_000_000L).stream()
        .map(SessionEventsTest::text)
        .toList();
  }

  private static String text(Event event) {
    return event.regarding().kind() + " " + event.reason() + " " + event.message();
  }

  private static SessionState session(boolean up, String reason) {
    return new SessionState("tor", "10.0.0.1", "", up, reason);
  }

  @Test
  void session_comesUpAndEnds_isReportedEachTime_withTheReason() {
    assertThat(hear("", session(false, ""))).as("so it was before").isEmpty();
    assertThat(hear("", session(true, "")))
        .containsExactly("BGPPeer SessionUp the BGP session of node \"n1\" with 10.0.0.1 is up");
    assertThat(hear("", session(true, ""))).isEmpty();
    assertThat(hear("", session(false, "Hold Timer Expired")))
        .containsExactly(
            "BGPPeer SessionDown the BGP session of node \"n1\" with 10.0.0.1 is down:"
                + " Hold Timer Expired");
    assertThat(hear("", session(false, "BFD down received"))).as("still down").isEmpty();
  }

  @Test
  void sessionBrieflyUnknown_isNotReportedAsEnded() {
    hear("", session(true, ""));
    assertThat(hear("FRR does not answer"))
        .containsExactly("Node RouterFailed FRR does not answer");
  }

  @Test
  void sessionThatNeverComesUp_isReportedOnce_afterTenSeconds() {
    hear("", session(false, ""));
    seconds = 9;
    assertThat(hear("", session(false, "Bad Peer AS"))).isEmpty();

    seconds = 10;
    assertThat(hear("", session(false, "Bad Peer AS")))
        .singleElement()
        .asString()
        .contains("SessionDown", "Bad Peer AS");
    seconds = 100;
    assertThat(hear("", session(false, "Bad Peer AS"))).isEmpty();
  }
}
