package io.herald.actors.serialization;

import io.herald.actors.serialization.proto.Assignment;
import io.herald.actors.serialization.proto.Assignment.Connections;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Converts the {@link PlannedSessions} of an address to Protocol Buffers and back. One kind is in
 * the field {@code connections}, which is the only one that stored format 10 has.
 */
final class SessionsMapping {

  /** The kinds of sessions, in the order of their numbers in the messages. */
  private static final List<SessionKind> KINDS =
      List.of(
          SessionKind.UNKNOWN,
          SessionKind.TCP,
          SessionKind.UDP,
          SessionKind.SCTP,
          SessionKind.AFFINITY);

  private SessionsMapping() {}

  static void write(PlannedSessions sessions, Assignment.Builder builder) {
    Set<SessionKind> others = EnumSet.noneOf(SessionKind.class);
    others.addAll(sessions.kinds());
    if (others.remove(SessionKind.SCTP)) {
      builder.setConnections(Connections.CONNECTIONS_SCTP);
    } else if (!others.remove(SessionKind.TCP)) {
      builder.setConnections(Connections.CONNECTIONS_NONE);
    }
    others.forEach(kind -> builder.addOtherSessionsValue(KINDS.indexOf(kind)));
    builder.setPodsOnlyOnOwner(sessions.podsOnlyOnOwner());
  }

  static PlannedSessions read(Assignment assignment) {
    Set<SessionKind> kinds = EnumSet.noneOf(SessionKind.class);
    if (assignment.getConnections() == Connections.CONNECTIONS_SCTP) {
      kinds.add(SessionKind.SCTP);
    } else if (assignment.getConnections() != Connections.CONNECTIONS_NONE) {
      kinds.add(SessionKind.TCP);
    }
    for (int number : assignment.getOtherSessionsValueList()) {
      kinds.add(CheckMapping.numbered(KINDS, number, SessionKind.UNKNOWN));
    }
    return new PlannedSessions(kinds, assignment.getPodsOnlyOnOwner());
  }
}
