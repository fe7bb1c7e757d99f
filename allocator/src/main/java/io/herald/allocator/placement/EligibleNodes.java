package io.herald.allocator.placement;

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

/** Applies placement's rules to spreading, so that only a node that may announce gets a share. */
public final class EligibleNodes {
  /**
   * An eligible node.
   *
   * @param links the interfaces on which it would announce
   * @param preferred whether it should get new connections: no node ranks higher, apart from the
   *     operator's preferences, and it is not about to be drained
   */
  public record Standing(LinkSelection links, boolean preferred) {}

  private final ClusterSnapshot snapshot;
  private final Optional<Eligibility> eligibility;

  /**
   * It is valid for one snapshot. No node counts as an owner, since shares are for new connections.
   */
  public EligibleNodes(
      ClusterSnapshot snapshot, List<SpeakerReport> speakers, PlacementSettings settings) {
    this.snapshot = snapshot;
    var input = new PlacementInput(snapshot, Map.of(), speakers, Plan.EMPTY, Set.of());
    eligibility =
        snapshot
            .configuration()
            .map(configuration -> new Eligibility(input, configuration, settings));
  }

  /** The eligible nodes of an address, which the {@code routing} nodes announce over BGP. */
  public Map<String, Standing> of(
      IpAddress address, SortedSet<ServiceKey> services, Set<String> routing) {
    List<Contender> all =
        eligibility
            .map(rules -> rules.contenders(address, services, routing).all())
            .orElse(List.of());
    List<Contender> fit = all.stream().filter(node -> node.isAsFitAs(all.get(0))).toList();
    List<Contender> preferred =
        routing.isEmpty() && reachPodsOfAllNodes(services) ? Contenders.avoidingCordons(fit) : fit;
    Map<String, Standing> nodes = new HashMap<>();
    for (Contender each : all) {
      LinkSelection links = routing.contains(each.node()) ? LinkSelection.ALL : each.links();
      nodes.putIfAbsent(each.node(), new Standing(links, preferred.contains(each)));
    }
    return nodes;
  }

  /**
   * Under policy Local, a node without a share would leave its pods idle until they are evicted.
   */
  private boolean reachPodsOfAllNodes(Set<ServiceKey> services) {
    return services.stream()
        .flatMap(key -> Stream.ofNullable(snapshot.services().get(key)))
        .noneMatch(service -> service.localTrafficOnly() || service.prefersSameNode());
  }
}
