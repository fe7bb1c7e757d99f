package io.herald.placement.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.report.NodeRulesStatus;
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

/**
 * Finds the nodes that reach the pods of a spread address worse than another node does, so that
 * they get no new connections. Each run of {@link SpreadPlanner} creates its own instance.
 *
 * <p>Each speaker reports which pods have answered its last ten probes. A node loses its share if
 * no probe reached a pod, while another node does better. With {@code externalTrafficPolicy:
 * Cluster}, it also loses its share if some probes were lost and the rest reached only its own
 * pods. The first answer from another node's pod restores the share. Loss alone would be no
 * criterion, because healthy nodes also lose the probes for a broken node's pods.
 *
 * <p>A wrong result costs only a share: the best node is never left out, and the other nodes keep
 * their open connections. A restarted speaker has no results, so a broken node gets a share until
 * it has sent another ten probes.
 */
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
    // With externalTrafficPolicy Local, a node keeps its share of connections if only some of its
    // probes to its own pods were lost. That is a pod's fault and not the network's, and taking the
    // share away would only shift an overload to the other nodes' pods.
    policyLocal =
        compare(nodes, (address, reach) -> local.contains(address) && reach != PodReach.LOCAL_ONLY);
  }

  private static ReachComparison compare(
      SpreadNodes nodes, BiPredicate<IpAddress, PodReach> counts) {
    SortedMap<String, Map<IpAddress, PodReach>> byNode = new TreeMap<>();
    for (SpeakerReport speaker : nodes.speakers()) {
      Map<IpAddress, PodReach> pods =
          new HashMap<>(speaker.nodeRules().map(NodeRulesStatus::pods).orElse(Map.of()));
      pods.entrySet()
          .removeIf(
              entry ->
                  !counts.test(entry.getKey(), entry.getValue())
                      || !nodes.isUp(speaker.node(), entry.getKey().family()));
      byNode.put(speaker.node(), pods);
    }
    return new ReachComparison(byNode);
  }

  /**
   * Returns a reason to give the node no new connections if it reaches the address's pods worse
   * than another node does. Returns empty if the node would get none anyway for lack of local pods.
   */
  Optional<NotSpreadReason> exclusionReason(SpreadRequest request, String node) {
    return deficit(request, node)
        .filter(unused -> request.weight(node, snapshot) > 0)
        .map(deficit -> NotSpreadReason.podsUnreachable(node, deficit.reference()));
  }

  /**
   * Returns evidence that another node reaches the address's pods better than {@code node} does, or
   * empty if there is none. Only a few addresses are probed. If an address with {@code
   * externalTrafficPolicy: Cluster} has no probe result, the results for the other addresses of its
   * IP family decide, since they all use the same pod network.
   */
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
