package io.herald.allocator.routing;

import io.herald.actors.api.Event;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.routing.RouterReport;
import io.herald.actors.routing.RouterReport.SessionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the events in the routers' reports: a session that came up or ended, on its BGPPeer, and a
 * router that failed, on its Node. Not thread-safe.
 */
final class SessionEvents {

  private record Key(String peer, String neighbor, String vrf) {
    static Key of(SessionState session) {
      return new Key(session.peer(), session.neighbor(), session.vrf());
    }
  }

  private final Map<String, RouterReport> lastReports = new HashMap<>();

  /** Returns the new events. A node's first report yields none, since its state may be old. */
  List<Event> update(Map<String, RouterReport> reports, Map<String, ObjectRef> peers) {
    List<Event> events = new ArrayList<>();
    for (RouterReport report : reports.values()) {
      RouterReport before = lastReports.put(report.node(), report);
      if (before != null && !before.equals(report)) {
        sessions(before, report, peers, events);
        if (!report.problem().isEmpty() && !report.problem().equals(before.problem())) {
          ObjectRef node = new ObjectRef("v1", "Node", "", report.node(), report.node());
          events.add(event(node, Event.Type.WARNING, "RouterFailed", report.problem(), report));
        }
      }
    }
    return events;
  }

  private static void sessions(
      RouterReport before, RouterReport now, Map<String, ObjectRef> peers, List<Event> events) {
    Map<Key, SessionState> earlier = new HashMap<>();
    before.sessions().forEach(session -> earlier.put(Key.of(session), session));
    for (SessionState session : now.sessions()) {
      SessionState last = earlier.get(Key.of(session));
      boolean wasUp = last != null && last.established();
      ObjectRef peer = peers.get(session.peer());
      if (peer != null && wasUp != session.established()) {
        events.add(
            session.established()
                ? event(peer, Event.Type.NORMAL, "SessionUp", text(session, now, "up"), now)
                : event(peer, Event.Type.WARNING, "SessionDown", text(session, now, "down"), now));
      }
    }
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
      ObjectRef object, Event.Type type, String reason, String message, RouterReport report) {
    return new Event(object, type, reason, message, Event.SPEAKER, report.node());
  }
}
