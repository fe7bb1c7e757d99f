package io.herald.allocator.routing;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives Kubernetes events from the speakers' reports about their FRR. A BGP session that comes
 * up, goes down or fails to come up causes an event on its BGPPeer. A failure of FRR itself causes
 * an event on the Node. Not thread-safe.
 */
final class SessionEvents {

  /** How long a new BGP session may take to come up before it is reported as down. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private record Key(String node, String peer, String neighbor, String vrf) {}

  /**
   * The last known state of a BGP session.
   *
   * @param since when the session was first seen in this state, as {@code System.nanoTime()}
   * @param reported whether this state has had its event, or needs none
   */
  private record Seen(boolean established, long since, boolean reported) {}

  private Map<String, RouterReport> lastReports = Map.of();
  private Map<Key, Seen> sessions = Map.of();

  /**
   * Returns the events for the changes since the previous call. A node's first report causes no
   * immediate event, since it may describe an old state that the previous allocator has reported. A
   * session that is down in that report gets an event if it is still down after {@link #GRACE}.
   */
  List<Event> update(Map<String, RouterReport> reports, Map<String, ObjectRef> peers, long nanos) {
    List<Event> events = new ArrayList<>();
    Map<Key, Seen> next = new HashMap<>();
    for (RouterReport report : reports.values()) {
      RouterReport before = lastReports.get(report.node());
      for (SessionState session : report.sessions()) {
        Key key = new Key(report.node(), session.peer(), session.neighbor(), session.vrf());
        boolean wasUp = before == null && session.established();
        Seen seen = sessions.getOrDefault(key, new Seen(wasUp, nanos, wasUp));
        boolean overdue = !seen.reported() && nanos - seen.since() >= GRACE.toNanos();
        ObjectRef peer = peers.get(session.peer());
        if (peer != null && (overdue || seen.established() != session.established())) {
          events.add(sessionEvent(peer, session, report));
          seen = new Seen(session.established(), nanos, true);
        }
        next.put(key, seen);
      }
      if (before != null
          && !report.problem().isEmpty()
          && !report.problem().equals(before.problem())) {
        ObjectRef node = new ObjectRef("v1", "Node", "", report.node(), report.node());
        events.add(
            event(node, Event.Type.WARNING, EventReason.ROUTER_FAILED, report.problem(), report));
      }
    }
    lastReports = reports;
    sessions = next;
    return events;
  }

  private static Event sessionEvent(ObjectRef peer, SessionState session, RouterReport report) {
    return session.established()
        ? event(
            peer, Event.Type.NORMAL, EventReason.SESSION_UP, text(session, report, "up"), report)
        : event(
            peer,
            Event.Type.WARNING,
            EventReason.SESSION_DOWN,
            text(session, report, "down"),
            report);
  }

  private static String text(SessionState session, RouterReport report, String state) {
    return "the BGP session of node \"%s\" with %s%s is %s%s"
        .formatted(
            report.node(),
            session.neighbor(),
            session.vrf().isEmpty() ? "" : " in VRF " + session.vrf(),
            state,
            session.established() || session.reason().isEmpty() ? "" : ": " + session.reason());
  }

  private static Event event(
      ObjectRef object, Event.Type type, EventReason reason, String message, RouterReport report) {
    return new Event(object, type, reason, message, Event.SPEAKER, report.node());
  }
}
