package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Tells the code that spreads an address over several nodes which nodes may receive its
 * connections. It applies the rules of {@link Placement}, so that only a node that may announce the
 * address gets a share of the connections.
 */
public final class SpreadEligibility {
  /**
   * A node that may receive connections to a spread address.
   *
   * @param links the interfaces on which the node would announce the address
   * @param preferred whether the node should get new connections. It should if it has the highest
   *     rank when {@code preferredNodeSelectors} and {@code PreferSameNode} are ignored. A cordoned
   *     node should not, if other nodes can take its share without affecting the Service
   */
  public record Target(LinkSelection links, boolean preferred) {}

  private final ClusterSnapshot snapshot;
  private final Optional<Eligibility> eligibility;

  /**
   * Creates an instance that is valid for one snapshot of the cluster. It ignores the current plan
   * and gives the owner of an address no advantage, since the result only decides where new
   * connections go.
   */
  public SpreadEligibility(
      ClusterSnapshot snapshot, List<SpeakerReport> speakers, PlacementSettings settings) {
    this.snapshot = snapshot;
    var input = new PlacementInput(snapshot, Map.of(), speakers, Plan.EMPTY, Set.of());
    eligibility =
        snapshot
            .configuration()
            .map(configuration -> new Eligibility(input, configuration, settings));
  }

  /**
   * Returns, by name, the nodes that may receive connections to a spread address: those that may
   * announce it with ARP or NDP, and those in {@code routing}, which advertise it over BGP.
   */
  public Map<String, Target> of(
      IpAddress address, SortedSet<ServiceKey> services, Set<String> routing) {
    List<EligibleNode> all =
        eligibility
            .map(rules -> rules.eligibleNodes(address, services, routing).all())
            .orElse(List.of());
    List<EligibleNode> fit = all.stream().filter(node -> node.isAsFitAs(all.get(0))).toList();
    List<EligibleNode> preferred =
        routing.isEmpty() && mayAvoidCordons(services) ? RankedNodes.avoidingCordons(fit) : fit;
    Map<String, Target> nodes = new HashMap<>();
    for (EligibleNode eligible : all) {
      LinkSelection links =
          routing.contains(eligible.node()) ? LinkSelection.ALL : eligible.links();
      nodes.putIfAbsent(eligible.node(), new Target(links, preferred.contains(eligible)));
    }
    return nodes;
  }

  /**
   * Returns whether a cordoned node may be denied new connections. It may not if a Service has
   * {@code externalTrafficPolicy: Local} or {@code trafficDistribution: PreferSameNode}, because
   * the node's pods would be idle until they are evicted. It also may not if a Service has session
   * affinity. The node's clients would get another pod, because each node remembers the pods of its
   * own clients only.
   */
  private boolean mayAvoidCordons(Set<ServiceKey> services) {
    return services.stream()
        .flatMap(key -> Stream.ofNullable(snapshot.services().get(key)))
        .noneMatch(
            service ->
                service.localTrafficOnly()
                    || service.prefersSameNode()
                    || service.clientAffinity());
  }
}
