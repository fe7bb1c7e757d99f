package io.herald.allocator.spread;

import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the allocator knows when it divides the spread addresses.
 *
 * @param speakers the last report of each speaker, including those that are restarting
 * @param down the nodes that are dead or unreachable
 * @param plan who announces each address at layer 2
 * @param routed who announces each address over BGP
 */
public record SpreadInput(
    ClusterSnapshot snapshot,
    Map<String, SpeakerReport> speakers,
    Set<String> down,
    Plan plan,
    List<RoutedAddress> routed) {}
