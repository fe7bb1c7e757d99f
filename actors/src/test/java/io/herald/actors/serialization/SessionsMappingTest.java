package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.serialization.proto.Assignment;
import io.herald.actors.serialization.proto.Assignment.Connections;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsMappingTest {

  /** A speaker that knows only stored format 10 reads the last column. */
  @ParameterizedTest
  @CsvSource({
    "TCP,                  false, CONNECTIONS_TCP",
    "UDP,                  true,  CONNECTIONS_NONE",
    "TCP AFFINITY UNKNOWN, false, CONNECTIONS_TCP",
    "TCP SCTP UDP,         true,  CONNECTIONS_SCTP"
  })
  void sessions_areReadAsWritten(String kinds, boolean podsOnlyOnOwner, Connections connections) {
    var sessions =
        new PlannedSessions(
            Stream.of(kinds.split(" ")).map(SessionKind::valueOf).collect(Collectors.toSet()),
            podsOnlyOnOwner);
    var builder = Assignment.newBuilder();

    SessionsMapping.write(sessions, builder);

    assertThat(SessionsMapping.read(builder.build())).isEqualTo(sessions);
    assertThat(builder.getConnections()).isEqualTo(connections);
  }

  @Test
  void kindOfALaterRelease_isUnknown() {
    var written = Assignment.newBuilder().addOtherSessionsValue(99).build();

    assertThat(SessionsMapping.read(written))
        .isEqualTo(PlannedSessions.of(SessionKind.TCP, SessionKind.UNKNOWN));
  }
}
