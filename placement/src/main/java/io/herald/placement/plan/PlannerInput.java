package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the allocator knows about the cluster at one moment, from which {@link Planner} computes the
 * next plan.
 *
 * @param addresses the addresses to announce for each Service
 * @param claims the speakers' reports of addresses that they announce ahead of the plan
 * @param inUse the addresses that are not in a plan yet but were announced before
 * @param routed the addresses that are announced over BGP, which the plan may also list as targets
 *     for the speakers' probes
 * @param term the Lease's term number, which is 0 while the Lease has not been acquired
 * @param nanos the time, as from {@link System#nanoTime}
 */
public record PlannerInput(
    ClusterSnapshot snapshot,
    Map<ServiceKey, List<IpAddress>> addresses,
    SpeakerRoster speakers,
    Set<Claim> claims,
    Set<IpAddress> inUse,
    List<RoutedAddress> routed,
    long term,
    long nanos) {

  public PlannerInput {
    addresses = PersistentMap.copyOf(addresses);
  }

  /**
   * The state of the cluster's speakers.
   *
   * @param live the reports of the live speakers
   * @param expected the nodes that have a speaker's pod, as far as that is known
   * @param missing the nodes whose speakers are unreachable, or have left without announcing their
   *     shutdown
   * @param missingOnLiveNodes the last reports of those missing speakers whose nodes are still
   *     alive
   * @param deadNodes the nodes that the allocator's speaker finds to be down
   * @param provenDown the nodes whose outage is proven
   */
  public record SpeakerRoster(
      List<SpeakerReport> live,
      Set<String> expected,
      Set<String> missing,
      List<SpeakerReport> missingOnLiveNodes,
      Set<String> deadNodes,
      Set<String> provenDown) {

    /**
     * Returns the nodes that are down, or whose speaker is missing without a sign of life from the
     * node.
     */
    Set<String> failedNodes() {
      Set<String> failed = new HashSet<>(missing);
      missingOnLiveNodes.forEach(report -> failed.remove(report.node()));
      failed.addAll(deadNodes);
      return failed;
    }

    /** Returns a roster in which no speaker is missing. */
    public static SpeakerRoster of(List<SpeakerReport> live) {
      return new SpeakerRoster(live, Set.of(), Set.of(), List.of(), Set.of(), Set.of());
    }
  }
}
