package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The inputs for computing a {@link Plan}, which says which node announces each address.
 *
 * @param speakers the reports of the live speakers. A node that is neither here nor in {@code
 *     missing} counts as dead, so a new allocator must wait for the reports of all cluster members
 *     before it makes its first plan
 * @param previous the current plan, which the result replaces
 * @param claims the speakers' reports of addresses that they announce ahead of the plan, as after a
 *     takeover
 * @param inUse the addresses of Services that are not in a plan yet but were announced before, by
 *     MetalLB or by a Herald whose plan was lost
 * @param unserved the addresses whose Service does not answer the forwarding check's probes through
 *     their owner, each with a node through which the Service does answer
 * @param placedEarly the addresses that got their owners while the speakers were still starting,
 *     and may move once for balance
 */
public record PlacementInput(
    ClusterSnapshot snapshot,
    Map<ServiceKey, List<IpAddress>> addressesByService,
    List<SpeakerReport> speakers,
    MissingSpeakers missing,
    Plan previous,
    Set<Claim> claims,
    Set<IpAddress> inUse,
    PodTimeline pods,
    Map<IpAddress, String> unserved,
    Set<IpAddress> placedEarly) {

  /**
   * Creates an input in which no speaker is missing and the components after {@code claims} are
   * empty, for callers that do not track the cluster over time.
   */
  public PlacementInput(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> addressesByService,
      List<SpeakerReport> speakers,
      Plan previous,
      Set<Claim> claims) {
    this(
        snapshot,
        addressesByService,
        speakers,
        MissingSpeakers.NONE,
        previous,
        claims,
        Set.of(),
        PodTimeline.NONE,
        Map.of(),
        Set.of());
  }

  PlacementInput withAddresses(Map<ServiceKey, List<IpAddress>> some) {
    return new PlacementInput(
        snapshot, some, speakers, missing, previous, claims, inUse, pods, unserved, placedEarly);
  }

  /** Returns the addresses about which this input says more than the snapshot and the plan do. */
  List<IpAddress> namedAddresses() {
    return Stream.concat(
            claims.stream().map(Claim::address),
            Stream.of(inUse, pods.stableNodes().keySet(), unserved.keySet(), placedEarly)
                .flatMap(Set::stream))
        .toList();
  }

  /**
   * Returns the input for computing the plan again, once {@code plan} has been computed from it.
   */
  public PlacementInput after(Plan plan) {
    return new PlacementInput(
        snapshot,
        addressesByService,
        speakers,
        missing,
        plan,
        Set.of(),
        Set.of(),
        pods,
        Map.of(),
        Set.of());
  }
}
