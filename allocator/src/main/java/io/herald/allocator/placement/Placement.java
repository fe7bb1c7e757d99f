package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which node announces each address. Pure; allocator/DESIGN.md has the rules. */
public final class Placement {

  private Placement() {}

  /**
   * Computes a plan. With the returned plan as the previous one, the result is the same. Without a
   * configuration the previous plan is kept.
   */
  public static PlacementResult place(
      PlacementInput input, PlacementSettings settings, PlanVersion version) {
    return input
        .snapshot()
        .configuration()
        .map(configuration -> place(input, configuration, settings, version))
        .orElseGet(() -> noChange(input.previous()));
  }

  private static PlacementResult noChange(Plan plan) {
    return new PlacementResult(
        plan, new TreeMap<>(), new TreeMap<>(), Map.of(), Map.of(), List.of());
  }

  /**
   * Returns the reason for each node that may not announce these addresses, as far as they are in
   * use.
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
   * Returns the nodes of the highest rank for each address, without cordoned ones if there are
   * others.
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
                                Contenders.avoidingCordons(
                                        eligibility.evaluate(address, services).contenders().best())
                                    .stream()
                                    .map(Contender::node)
                                    .collect(Collectors.toCollection(TreeSet::new)))));
    return nodes;
  }

  private static PlacementResult place(
      PlacementInput input,
      Configuration configuration,
      PlacementSettings settings,
      PlanVersion version) {
    Eligibility eligibility = new Eligibility(input, configuration, settings);
    List<Verdict> verdicts = new ArrayList<>();
    byAddress(input)
        .forEach((address, services) -> verdicts.add(eligibility.evaluate(address, services)));
    Ownership ownership = new Ownership(input);
    List<Placed> all = ownership.place(verdicts);
    Standbys standbys = new Standbys(all, ownership.addressCounts());
    List<Assignment> assignments =
        all.stream().map(placed -> assignment(placed, standbys, settings.maxCandidates())).toList();
    TreeMap<IpAddress, String> explanations = new TreeMap<>();
    all.forEach(placed -> explanations.put(placed.address(), placed.reason()));
    List<Event> events =
        Stream.concat(
                verdicts.stream().flatMap(verdict -> verdict.warnings().stream()),
                ownership.handedOver().stream()
                    .flatMap(placed -> CordonHandOver.events(placed, settings.node())))
            .toList();
    Plan plan = Plan.of(version, assignments, ranges(configuration)).sharing(input.previous());
    SortedMap<IpAddress, Unannounced> addresses = unannounced(all);
    Map<ServiceKey, Unannounced> services = unannouncedServices(all);
    for (Placed placed : all) {
      placed
          .owner()
          .flatMap(owner -> eligibility.unserved(placed.verdict(), owner.node()))
          .ifPresent(
              why -> {
                addresses.put(placed.address(), why);
                placed
                    .services()
                    .forEach(
                        service -> services.putIfAbsent(service, why.unservedAt(placed.address())));
              });
    }
    return new PlacementResult(
        plan, explanations, addresses, services, ownership.nodesWithLocalPods(), events);
  }

  private static SortedMap<IpAddress, Unannounced> unannounced(List<Placed> all) {
    TreeMap<IpAddress, Unannounced> unannounced = new TreeMap<>();
    for (Placed placed : all) {
      if (placed.owner().isEmpty()) {
        unannounced.put(placed.address(), placed.verdict().reason());
      }
    }
    return unannounced;
  }

  /** If several addresses of a Service are not announced, the reason is that of the first. */
  private static Map<ServiceKey, Unannounced> unannouncedServices(List<Placed> all) {
    Map<ServiceKey, Unannounced> unannounced = new HashMap<>();
    all.forEach(placed -> placed.unannounced().forEach(unannounced::putIfAbsent));
    return unannounced;
  }

  private static Assignment assignment(Placed placed, Standbys standbys, int maxCandidates) {
    List<Candidate> candidates = new ArrayList<>();
    placed.owner().map(Contender::asCandidate).ifPresent(candidates::add);
    standbys.of(placed.address()).stream()
        .limit(maxCandidates - 1L)
        .map(Contender::asCandidate)
        .forEach(candidates::add);
    boolean retiring =
        candidates.size() > 1
            && placed.owner().flatMap(owner -> placed.verdict().retiring(owner.node())).isPresent();
    return new Assignment(
        placed.address(), placed.services(), candidates, placed.epoch(), retiring);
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
