package io.herald.model.routing;

import java.util.List;

/**
 * A speaker's report about the BGP router on its node. A node without a report has no router.
 *
 * @param problem the reason why the router does not apply its configuration; empty if it does
 * @param refusedExtras the lines of the extra configuration that it rejects, with the reasons
 */
public record RouterReport(
    String node, String problem, List<String> refusedExtras, List<SessionState> sessions) {

  public RouterReport {
    refusedExtras = List.copyOf(refusedExtras);
    sessions = List.copyOf(sessions);
  }

  /**
   * A BGP session.
   *
   * @param neighbor the neighbor's address, or the interface that leads to it
   * @param reason the router's reason for the last reset of the session; may be empty
   */
  public record SessionState(
      String peer, String neighbor, String vrf, boolean established, String reason) {}
}
