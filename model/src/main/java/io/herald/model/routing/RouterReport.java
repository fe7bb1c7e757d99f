package io.herald.model.routing;

import java.util.List;

/**
 * A speaker's report about the BGP router (FRR) on its node. A node without such a report has no
 * router.
 *
 * @param problem why the router does not apply Herald's configuration; empty if it does
 * @param refusedExtras the lines of the operator's raw FRR configuration that the router rejects,
 *     with the reasons
 */
public record RouterReport(
    String node, String problem, List<String> refusedExtras, List<SessionState> sessions) {

  public RouterReport {
    refusedExtras = List.copyOf(refusedExtras);
    sessions = List.copyOf(sessions);
  }

  /**
   * The state of one BGP session of a node.
   *
   * @param peer the name of the BGPPeer
   * @param neighbor the neighbor's address or, for an unnumbered neighbor, the interface that leads
   *     to it
   * @param reason the reason that FRR gives for the last reset of the session; may be empty
   */
  public record SessionState(
      String peer, String neighbor, String vrf, boolean established, String reason) {}
}
