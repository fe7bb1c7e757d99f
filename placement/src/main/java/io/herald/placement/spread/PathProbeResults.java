package io.herald.placement.spread;

import io.herald.model.net.IpFamily;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend.Verification;
import io.herald.model.spread.Ports;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The current results of one node's path probes for the ports of a spread address. A path probe is
 * a packet that other nodes return to the node, where it is treated like a client's packet.
 *
 * @param link the node's interface on which the address's traffic arrives
 * @param results the result for each port that has one
 * @param complete whether every port has a result
 */
record PathProbeResults(
    String node, String link, Map<ServicePort, PathResult> results, boolean complete) {
  /**
   * A reason to give a node no new connections.
   *
   * @param pathState the state of the path to the node, which says whether packets of its open
   *     connections can still be passed to it
   */
  record Exclusion(Verification pathState, NotSpreadReason cause) {}

  static PathProbeResults of(
      String node, String link, IpFamily family, Ports ports, NodeRulesStatus status) {
    Map<ServicePort, PathResult> results = new LinkedHashMap<>();
    for (ServicePort port : ports.listed()) {
      status
          .result(new NodeRulesStatus.Path(link, family, port))
          .ifPresent(result -> results.put(port, result));
    }
    return new PathProbeResults(
        node, link, results, !results.isEmpty() && results.size() == ports.listed().size());
  }

  /**
   * Returns a reason to give the node no connections of a spread address if, for any port, its test
   * packets that imitate a client have failed. They fail if they do not reach the node's nftables
   * rules, or if its firewall keeps it from passing them on to another node.
   */
  Optional<Exclusion> failure() {
    return results.entrySet().stream()
        .filter(entry -> !entry.getValue().works())
        .findFirst()
        .map(
            entry ->
                entry.getValue().delivery() == PathResult.Delivery.LOST
                    ? NotSpreadReason.lost(node, link, entry.getKey())
                    : NotSpreadReason.searchBlocked(node, entry.getKey()))
        .map(cause -> new Exclusion(Verification.FAILED, cause));
  }

  /**
   * Returns a reason to leave this node out of spreading if it handles clients behind a router
   * worse than an announcing node does: it drops their packets, or has a worse route for the
   * replies. No probe travels to a real client, so the announcing node serves as the reference for
   * what works.
   */
  Optional<Exclusion> compareWith(PathProbeResults announcer) {
    return results.keySet().stream()
        .filter(announcer.results::containsKey)
        .flatMap(
            port ->
                compare(results.get(port), announcer.results.get(port), announcer.node).stream())
        .findFirst()
        .map(cause -> new Exclusion(Verification.ONE_WAY, cause));
  }

  private Optional<NotSpreadReason> compare(
      PathResult own, PathResult reference, String announcer) {
    boolean worseWayBack = own.returnPath().compareTo(reference.returnPath()) < 0;
    if (worseWayBack && own.returnPath() == PathResult.Exit.NONE) {
      return Optional.of(NotSpreadReason.noRoute(node, announcer));
    }
    if (reference.accepted() && !own.accepted()) {
      return Optional.of(NotSpreadReason.notAccepted(node, link, announcer));
    }
    return worseWayBack
        ? Optional.of(NotSpreadReason.otherLink(node, link, announcer))
        : Optional.empty();
  }
}
