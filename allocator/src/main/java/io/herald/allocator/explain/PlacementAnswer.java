package io.herald.allocator.explain;

import io.herald.allocator.allocation.Annotations;
import io.herald.allocator.allocation.PoolIndex;
import io.herald.allocator.placement.Placement;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.placement.Unannounced;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Where the layer 2 addresses are, or would be if a node were drained. Addresses in the same
 * situation form a group.
 */
public record PlacementAnswer(List<Group> groups) {

  public record Group(Situation situation, List<String> addresses) {}

  /**
   * The situation of an address that has an owner.
   *
   * @param best the nodes of the highest rank
   * @param pinned whether one of its Services names a preferred node
   * @param refusals why other nodes may not announce it, if it stays on the drained node
   * @param gateway empty if it has none
   */
  public record Situation(
      String owner,
      List<String> best,
      boolean pinned,
      String refusals,
      String pool,
      String gateway) {}

  public SortedMap<IpAddress, Situation> byAddress() {
    SortedMap<IpAddress, Situation> all = new TreeMap<>();
    groups.forEach(
        group ->
            group
                .addresses()
                .forEach(address -> all.put(IpAddress.parse(address), group.situation())));
    return all;
  }

  /**
   * Places the addresses as if {@code drained}, which may be empty, had the exclude label. Without
   * a configuration, nothing is known.
   */
  public static PlacementAnswer of(DecisionPass pass, String drained) {
    PlacementInput input = excluding(pass.input(), drained);
    PlacementSettings settings = pass.placementSettings();
    Plan plan = Placement.place(input, settings, input.previous().version()).plan();
    var refusals =
        Placement.refusals(
            input,
            settings,
            plan.assignments().values().stream()
                .filter(assignment -> assignment.isOwnedBy(drained))
                .map(Assignment::address)
                .toList());
    PoolIndex pools =
        new PoolIndex(
            pass.snapshot().configuration().map(Configuration::pools).orElse(List.of()), Map.of());
    Map<Situation, List<String>> groups = new LinkedHashMap<>();
    Placement.bestRanked(input, settings)
        .forEach(
            (address, best) -> {
              Assignment planned = plan.assignment(address).orElseThrow();
              planned
                  .owner()
                  .map(
                      owner ->
                          new Situation(
                              owner.node(),
                              List.copyOf(best),
                              isPinned(planned, pass.snapshot()),
                              Unannounced.listed(refusals.getOrDefault(address, new TreeMap<>())),
                              pools.covering(address).map(AddressPool::name).orElse(""),
                              pass.gatewayOf(address)))
                  .ifPresent(
                      situation ->
                          groups
                              .computeIfAbsent(situation, unused -> new ArrayList<>())
                              .add(address.toString()));
            });
    return new PlacementAnswer(
        groups.entrySet().stream()
            .map(group -> new Group(group.getKey(), group.getValue()))
            .toList());
  }

  private static boolean isPinned(Assignment planned, ClusterSnapshot snapshot) {
    return planned.services().stream()
        .flatMap(key -> Stream.ofNullable(snapshot.services().get(key)))
        .anyMatch(service -> Annotations.preferredNode(service).isPresent());
  }

  private static PlacementInput excluding(PlacementInput input, String drained) {
    Map<String, Node> nodes = new HashMap<>(input.snapshot().nodes());
    nodes.computeIfPresent(drained, (name, node) -> node.withLabel(Node.EXCLUDE_LABEL));
    return new PlacementInput(
        input.snapshot().withNodes(nodes),
        input.addressesByService(),
        input.speakers(),
        input.previous(),
        Set.of());
  }
}
