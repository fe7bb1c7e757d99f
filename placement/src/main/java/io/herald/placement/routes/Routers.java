package io.herald.placement.routes;

import io.herald.model.routing.RouterReport;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the speakers have reported about their routers. A router here is the FRR on a cluster node,
 * and not the device at the other end of a BGP session.
 *
 * @param nodes the nodes that run FRR. While they are not known yet, the Optional is empty and
 *     every node is assumed to run FRR
 * @param reports the state of each node's BGP sessions, by node name. All sessions of a node
 *     without a report are assumed to be established
 */
public record Routers(Optional<Set<String>> nodes, Map<String, RouterReport> reports) {
  public static final Routers UNKNOWN = new Routers(Optional.empty(), Map.of());

  public static Routers of(Map<String, RouterReport> reports) {
    return new Routers(Optional.of(reports.keySet()), reports);
  }

  boolean runsOn(String node) {
    return nodes.map(all -> all.contains(node)).orElse(true);
  }

  /**
   * Returns the reason why the node has no established session with the named BGPPeer. Returns
   * empty if it has one, or if the node has not reported its sessions.
   */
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
