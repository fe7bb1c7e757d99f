package io.herald.placement.spread;

import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of the cluster from which the allocator computes the tables for the speakers' nftables
 * rules, such as those that spread an address's connections over several nodes.
 *
 * @param speakers the last report of each speaker by node name, including speakers that are
 *     restarting
 * @param down the nodes that are dead or unreachable
 * @param plan says which node announces each address on layer 2
 * @param routed says which nodes announce each address over BGP
 */
public record SpreadInput(
    ClusterSnapshot snapshot,
    Map<String, SpeakerReport> speakers,
    Set<String> down,
    Plan plan,
    List<RoutedAddress> routed) {

  public SpreadInput withoutServices() {
    return new SpreadInput(snapshot.withServices(Map.of()), speakers, down, plan, routed);
  }
}
