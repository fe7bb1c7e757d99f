package io.herald.allocator.spread;

import io.herald.model.net.IpFamily;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.PathResult;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend.Proof;
import io.herald.model.spread.Ports;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What one node's current path probes say about an address.
 *
 * @param results the result for each of the address's ports that has one
 * @param complete whether every port has one
 */
record Evidence(String node, String link, Map<ServicePort, PathResult> results, boolean complete) {
  /** A reason to give the node no share. */
  record Objection(Proof proof, Fallback cause) {}

  static Evidence of(
      String node, String link, IpFamily family, Ports ports, DataPathStatus status) {
    Map<ServicePort, PathResult> results = new LinkedHashMap<>();
    for (ServicePort port : ports.listed()) {
      status
          .result(new DataPathStatus.Path(link, family, port))
          .ifPresent(result -> results.put(port, result));
    }
    return new Evidence(
        node, link, results, !results.isEmpty() && results.size() == ports.listed().size());
  }

  /** Whether the probes of a port do not arrive or do not survive the search. */
  Optional<Objection> failure() {
    return results.entrySet().stream()
        .filter(entry -> !entry.getValue().works())
        .findFirst()
        .map(
            entry ->
                entry.getValue().delivery() == PathResult.Delivery.LOST
                    ? Fallback.lost(node, link, entry.getKey())
                    : Fallback.searchBlocked(node, entry.getKey()))
        .map(cause -> new Objection(Proof.FAILED, cause));
  }

  /** No probe reaches a routed client, so the node must treat one as well as an announcer does. */
  Optional<Objection> compareWith(Evidence announcer) {
    return results.keySet().stream()
        .filter(announcer.results::containsKey)
        .flatMap(
            port ->
                compare(results.get(port), announcer.results.get(port), announcer.node).stream())
        .findFirst()
        .map(cause -> new Objection(Proof.ONE_WAY, cause));
  }

  private Optional<Fallback> compare(PathResult own, PathResult reference, String announcer) {
    boolean worseWayBack = own.wayBack().compareTo(reference.wayBack()) < 0;
    if (worseWayBack && own.wayBack() == PathResult.Exit.NONE) {
      return Optional.of(Fallback.noRoute(node, announcer));
    }
    if (reference.accepted() && !own.accepted()) {
      return Optional.of(Fallback.notAccepted(node, link, announcer));
    }
    return worseWayBack ? Optional.of(Fallback.otherLink(node, link, announcer)) : Optional.empty();
  }
}
