package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The inputs for computing a {@link Plan}, which says which node announces each address.
 *
 * @param speakers the reports of the live speakers. A node without one counts as dead, so the first
 *     plan of a term has to wait for the reports of all members
 * @param previous the current plan
 * @param inUse held addresses that are not in a plan yet but were announced before, by MetalLB or
 *     by a Herald whose plan was lost
 * @param stablePodNodes for each address, the nodes that have had the pods that its owner lacks for
 *     long enough; see {@link PlacementResult#nodesWithLocalPods}
 * @param unserved addresses whose Service does not answer through their owner, each with a node
 *     through which it does
 */
public record PlacementInput(
    ClusterSnapshot snapshot,
    Map<ServiceKey, List<IpAddress>> addressesByService,
    List<SpeakerReport> speakers,
    Plan previous,
    Set<Claim> claims,
    Set<IpAddress> inUse,
    Map<IpAddress, Set<String>> stablePodNodes,
    Map<IpAddress, String> unserved) {

  /** Creates an input without previously announced addresses, stable pods or unserved addresses. */
  public PlacementInput(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> addressesByService,
      List<SpeakerReport> speakers,
      Plan previous,
      Set<Claim> claims) {
    this(snapshot, addressesByService, speakers, previous, claims, Set.of(), Map.of(), Map.of());
  }
}
