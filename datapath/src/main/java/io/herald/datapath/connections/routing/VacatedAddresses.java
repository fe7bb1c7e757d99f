package io.herald.datapath.connections.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.Plan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the addresses with policy {@code Local} that may have no running pod on a node. */
public final class VacatedAddresses {
  /** An address with more pods that are not ready is left alone, because each needs a ping. */
  private static final int MAX_PINGS = 8;

  private VacatedAddresses() {}

  /**
   * Returns those addresses, each with the pods that must be silent before it counts as vacated.
   * Kubernetes can go on listing a pod that has completed as not ready.
   *
   * @param plan an address that it offers to the node is left out, because the table may be older
   */
  public static Map<IpAddress, Set<IpAddress>> of(
      String node, List<NodeRulesAddress> table, Plan plan) {
    Map<IpAddress, Set<IpAddress>> vacated = new HashMap<>();
    for (NodeRulesAddress entry : table) {
      if (plan.assignment(entry.address()).filter(each -> !each.hasCandidate(node)).isPresent()) {
        entry
            .podNodes()
            .filter(nodes -> !nodes.running().contains(node))
            .flatMap(
                nodes ->
                    nodes.unready().contains(node)
                        ? toPing(entry)
                        : Optional.of(Set.<IpAddress>of()))
            .ifPresent(pods -> vacated.put(entry.address(), pods));
      }
    }
    return vacated;
  }

  /** Returns the unready pods of all nodes, because the table does not say which is where. */
  private static Optional<Set<IpAddress>> toPing(NodeRulesAddress entry) {
    return entry
        .otherPods()
        .map(NodeRulesAddress.OtherPods::unready)
        .filter(pods -> entry.probed() && !pods.isEmpty() && pods.size() <= MAX_PINGS);
  }
}
