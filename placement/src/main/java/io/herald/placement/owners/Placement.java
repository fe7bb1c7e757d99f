package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the plan: which node answers ARP and NDP for each Service address, on which interfaces,
 * and which nodes take over if it fails. Addresses that only BGP advertises need no owner; see
 * {@code RoutingDecision}.
 *
 * <p>There are three steps:
 *
 * <ol>
 *   <li>{@link Eligibility} finds the nodes that may announce each address, and ranks them by how
 *       well they can serve it. A node is ruled out if, for example, no L2Advertisement selects it,
 *       or it lacks a pod that {@code externalTrafficPolicy: Local} requires. It only ranks lower
 *       if, for example, it lacks a default route or is shutting down, because a poor node is
 *       better than none. {@link RankedNodes} defines the rank.
 *   <li>{@link Ownership} chooses each owner, normally from the nodes of the highest rank. An
 *       address stays where it is if it can, and a new one goes to the node that owns the fewest.
 *   <li>{@link Standbys} orders the other eligible nodes, so that the addresses of a dead node are
 *       divided evenly among several survivors.
 * </ol>
 *
 * <p>A move can break connections, so an address moves only for a {@link MoveReason}, and only if
 * {@link MoveGate} accepts the harm. Failover does not wait for the allocator: a standby takes over
 * by itself and reports it, and the next plan confirms that node as the owner.
 *
 * <p>Placement does no I/O, reads no clock and keeps no state. A whole plan can be computed from a
 * {@link PlacementInput}, so a new allocator is no special case; {@link IncrementalPlacement} gives
 * it only the addresses that have changed. Rules that depend on time are applied to that input
 * beforehand. The result includes an explanation for each address, which operators see.
 *
 * <p>A node whose speaker is missing may only be cut off, or have its speaker restarted. {@link
 * Presence} says what such a node keeps.
 */
public final class Placement {

  private Placement() {}

  /**
   * Computes the next plan. The result is stable: computing again, with the returned plan as the
   * previous one and no other change, yields the same assignments. If the snapshot has no
   * configuration of pools and advertisements, the previous plan is returned unchanged.
   */
  public static PlacementResult place(
      PlacementInput input, PlacementSettings settings, PlanVersion version) {
    return place(input, settings, version, new NodeLoad());
  }

  /**
   * Places the addresses of the input beside others that stay where they are.
   *
   * @param load counts those other addresses. The placed ones are added to it
   */
  static PlacementResult place(
      PlacementInput input, PlacementSettings settings, PlanVersion version, NodeLoad load) {
    return input
        .snapshot()
        .configuration()
        .map(configuration -> place(input, configuration, settings, version, load))
        .orElseGet(() -> noChange(input.previous()));
  }

  private static PlacementResult noChange(Plan plan) {
    return new PlacementResult(
        plan, plan, new TreeMap<>(), new TreeMap<>(), Map.of(), Map.of(), List.of());
  }

  /**
   * Returns, for each of the given addresses, the nodes that may not announce it, each with the
   * reason. Addresses that no Service has are left out.
   */
  public static SortedMap<IpAddress, SortedMap<String, Refusal>> refusals(
      PlacementInput input, PlacementSettings settings, Collection<IpAddress> addresses) {
    SortedMap<IpAddress, SortedSet<ServiceKey>> services = byAddress(input);
    services.keySet().retainAll(Set.copyOf(addresses));
    SortedMap<IpAddress, SortedMap<String, Refusal>> refusals = new TreeMap<>();
    input
        .snapshot()
        .configuration()
        .map(configuration -> new Eligibility(input, configuration, settings))
        .ifPresent(
            eligibility ->
                services.forEach(
                    (address, users) ->
                        refusals.put(address, eligibility.refusals(address, users))));
    return refusals;
  }

  /**
   * Returns the node that an address prefers because all pods of its Services are there. Returns
   * empty if there is no such node, or if another node ranks higher.
   */
  public static Optional<String> podNode(
      PlacementInput input, PlacementSettings settings, IpAddress address) {
    SortedSet<ServiceKey> services = byAddress(input).getOrDefault(address, new TreeSet<>());
    return input
        .snapshot()
        .configuration()
        .map(configuration -> new Eligibility(input, configuration, settings))
        .flatMap(eligibility -> eligibility.evaluate(address, services).eligibleNodes().podNode());
  }

  /**
   * Returns the nodes of the highest rank for each address. Cordoned nodes are left out unless all
   * nodes of that rank are cordoned.
   */
  public static SortedMap<IpAddress, Set<String>> bestRanked(
      PlacementInput input, PlacementSettings settings) {
    SortedMap<IpAddress, Set<String>> nodes = new TreeMap<>();
    input
        .snapshot()
        .configuration()
        .map(configuration -> new Eligibility(input, configuration, settings))
        .ifPresent(
            eligibility ->
                byAddress(input)
                    .forEach(
                        (address, services) ->
                            nodes.put(
                                address,
                                RankedNodes.avoidingCordons(
                                        eligibility
                                            .evaluate(address, services)
                                            .eligibleNodes()
                                            .best())
                                    .stream()
                                    .map(EligibleNode::node)
                                    .collect(Collectors.toCollection(TreeSet::new)))));
    return nodes;
  }

  private static PlacementResult place(
      PlacementInput input,
      Configuration configuration,
      PlacementSettings settings,
      PlanVersion version,
      NodeLoad load) {
    Eligibility eligibility = new Eligibility(input, configuration, settings);
    List<EvaluatedAddress> evaluatedAddresses = new ArrayList<>();
    byAddress(input)
        .forEach(
            (address, services) -> evaluatedAddresses.add(eligibility.evaluate(address, services)));
    Ownership ownership = new Ownership(input, eligibility.speakers(), settings.node(), load);
    List<PlacedAddress> all = ownership.place(evaluatedAddresses);
    Standbys standbys = new Standbys(all, ownership.addressCounts(), load);
    all.forEach(placed -> record(placed, standbys, load));
    Assignments entries = new Assignments(eligibility, standbys, settings.maxCandidates());
    List<Assignment> observed = all.stream().map(entries::observed).toList();
    boolean complete = input.missing().nodes().isEmpty();
    List<Assignment> assignments =
        complete
            ? observed
            : IntStream.range(0, all.size())
                .mapToObj(i -> entries.planned(all.get(i), observed.get(i)))
                .toList();
    TreeMap<IpAddress, String> explanations = new TreeMap<>();
    all.forEach(placed -> explanations.put(placed.address(), placed.reason()));
    List<Event> events =
        Stream.concat(
                evaluatedAddresses.stream().flatMap(evaluated -> evaluated.warnings().stream()),
                ownership.events().stream())
            .toList();
    Plan plan = Plan.of(version, assignments, ranges(configuration)).sharing(input.previous());
    SortedMap<IpAddress, Unannounced> addresses = unannounced(all);
    Map<ServiceKey, Unannounced> services = unannouncedServices(all);
    for (int i = 0; i < all.size(); i++) {
      IpAddress address = all.get(i).address();
      boolean held = all.get(i).held();
      Set<ServiceKey> served = assignments.get(i).services();
      eligibility
          .whyUnserved(all.get(i))
          .ifPresent(
              why -> {
                addresses.put(address, why);
                served.forEach(
                    service ->
                        services.merge(
                            service,
                            why.unservedAt(address),
                            (first, next) -> held ? next : first));
              });
    }
    return new PlacementResult(
        plan,
        complete ? plan : Plan.of(version, observed, plan.pools()),
        explanations,
        addresses,
        services,
        ownership.nodesWithLocalPods(),
        events);
  }

  private static void record(PlacedAddress placed, Standbys standbys, NodeLoad load) {
    Optional<String> first =
        standbys.of(placed.address()).stream().findFirst().map(EligibleNode::node);
    placed
        .owner()
        .ifPresent(
            owner ->
                load.record(
                    placed.address(),
                    new NodeLoad.Role(owner.node(), placed.evaluated().followsPods(), first)));
  }

  private static SortedMap<IpAddress, Unannounced> unannounced(List<PlacedAddress> all) {
    TreeMap<IpAddress, Unannounced> unannounced = new TreeMap<>();
    for (PlacedAddress placed : all) {
      if (placed.owner().isEmpty() || placed.evaluated().isUnready()) {
        unannounced.put(placed.address(), placed.evaluated().reason());
      }
    }
    return unannounced;
  }

  /**
   * Returns the reason for each Service that is not announced at one of its addresses. If that
   * applies to several of its addresses, the reason of the lowest address is used.
   */
  private static Map<ServiceKey, Unannounced> unannouncedServices(List<PlacedAddress> all) {
    Map<ServiceKey, Unannounced> unannounced = new HashMap<>();
    all.forEach(placed -> placed.unannounced().forEach(unannounced::putIfAbsent));
    return unannounced;
  }

  private static SortedMap<IpAddress, SortedSet<ServiceKey>> byAddress(PlacementInput input) {
    TreeMap<IpAddress, SortedSet<ServiceKey>> services = new TreeMap<>();
    input
        .addressesByService()
        .forEach(
            (service, addresses) -> {
              if (input.snapshot().services().containsKey(service)) {
                addresses.forEach(
                    address ->
                        services.computeIfAbsent(address, unused -> new TreeSet<>()).add(service));
              }
            });
    return services;
  }

  private static List<IpRange> ranges(Configuration configuration) {
    return configuration.pools().stream()
        .map(AddressPool::ranges)
        .flatMap(List::stream)
        .sorted()
        .toList();
  }
}
