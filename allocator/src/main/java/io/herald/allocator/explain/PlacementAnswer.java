package io.herald.allocator.explain;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.PoolsByAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import io.herald.placement.owners.Placement;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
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
 * The allocator's answer to the commands about which node announces each layer 2 address, or would
 * announce it if a node were drained. Addresses with the same {@link Situation} form a group. The
 * components' names are those of the JSON fields.
 */
public record PlacementAnswer(List<Group> groups) {

  public record Group(Situation situation, List<String> addresses) {}

  /**
   * Where a layer 2 address is announced, and where else it could be.
   *
   * @param owner the node that announces the address
   * @param best the nodes that placement ranks highest for the address, any of which may own it
   * @param pinned whether one of the address's Services has {@code herald.io/preferred-node}
   * @param refusals why the other nodes may not announce the address, if it would stay on the
   *     drained node; otherwise empty
   * @param gateway the gateway for replies from the address; empty if it has none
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
   * Returns where the addresses would be announced if the node {@code drained} had the label {@code
   * node.kubernetes.io/exclude-from-external-load-balancers}. An empty name gives the current
   * placement. Without a configuration, the answer has no addresses.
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
    PoolsByAddress pools =
        new PoolsByAddress(
            pass.snapshot().configuration().map(Configuration::pools).orElse(List.of()));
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
    nodes.computeIfPresent(
        drained, (name, node) -> node.withLabel(Node.EXCLUDE_LABEL).withDrained(true));
    return new PlacementInput(
        input.snapshot().withNodes(nodes),
        input.addressesByService(),
        input.speakers(),
        input.previous(),
        Set.of());
  }
}
