package io.herald.allocator.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.PodReach;
import io.herald.model.report.ReachComparison;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/** Finds the nodes that do not reach the pods of an address. Made for one pass. */
final class PodNetworks {
  private final ClusterSnapshot snapshot;
  private final ReachComparison policyCluster;
  private final ReachComparison policyLocal;

  PodNetworks(List<SpreadRequest> requests, SpreadNodes nodes, ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    Set<IpAddress> local =
        requests.stream()
            .filter(SpreadRequest::isLocal)
            .map(SpreadRequest::address)
            .collect(Collectors.toSet());
    policyCluster = compare(nodes, (address, reach) -> !local.contains(address));
    // Under policy Local, partial loss is a pod's fault. If it cost the node's share, an overload
    // would move on to the other pods.
    policyLocal =
        compare(nodes, (address, reach) -> local.contains(address) && reach != PodReach.LOCAL_ONLY);
  }

  private static ReachComparison compare(
      SpreadNodes nodes, BiPredicate<IpAddress, PodReach> counts) {
    SortedMap<String, Map<IpAddress, PodReach>> byNode = new TreeMap<>();
    for (SpeakerReport speaker : nodes.speakers()) {
      Map<IpAddress, PodReach> pods =
          new HashMap<>(speaker.dataPath().map(DataPathStatus::pods).orElse(Map.of()));
      pods.entrySet()
          .removeIf(
              entry ->
                  !counts.test(entry.getKey(), entry.getValue())
                      || !nodes.isUp(speaker.node(), entry.getKey().family()));
      byNode.put(speaker.node(), pods);
    }
    return new ReachComparison(byNode);
  }

  /** Why the node should get no new connections, if another node serves them better. */
  Optional<Fallback> objection(SpreadRequest request, String node) {
    return deficit(request, node)
        .filter(unused -> request.weight(node, snapshot) > 0)
        .map(deficit -> Fallback.podsUnreachable(node, deficit.reference()));
  }

  /** Under policy Cluster, an address without a result of its own follows those with one. */
  private Optional<ReachComparison.Deficit> deficit(SpreadRequest request, String node) {
    IpAddress address = request.address();
    if (request.isLocal()) {
      return policyLocal.deficit(node, address);
    }
    return policyCluster.reach(node, address).isPresent()
        ? policyCluster.deficit(node, address)
        : policyCluster.brokenNetwork(node, address.family());
  }
}
