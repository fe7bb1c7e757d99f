package io.herald.allocator.routing;

import io.herald.model.routing.RouterReport;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the speakers have reported about their nodes' routers.
 *
 * @param nodes the nodes that have a router; empty while that is not known
 * @param reports their reports by node; a node without one is assumed to have all its sessions
 */
public record Routers(Optional<Set<String>> nodes, Map<String, RouterReport> reports) {
  public static final Routers UNKNOWN = new Routers(Optional.empty(), Map.of());

  public static Routers of(Map<String, RouterReport> reports) {
    return new Routers(Optional.of(reports.keySet()), reports);
  }

  boolean runsOn(String node) {
    return nodes.map(all -> all.contains(node)).orElse(true);
  }

  /** Returns why a node has no established session with a BGPPeer; empty if it has one. */
  Optional<String> whyDown(String node, String peer) {
    RouterReport report = reports.get(node);
    if (report == null) {
      return Optional.empty();
    }
    for (RouterReport.SessionState session : report.sessions()) {
      if (session.peer().equals(peer)) {
        return session.established()
            ? Optional.empty()
            : Optional.of(
                session.reason().isEmpty()
                    ? session.neighbor() + " does not answer"
                    : session.reason());
      }
    }
    return Optional.of(
        report.problem().isEmpty() ? "FRR does not have this neighbor" : report.problem());
  }
}
