package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.AddressIndex;
import io.herald.placement.incremental.Differences;
import io.herald.placement.incremental.PassCheck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Returns what {@link Placement} would, but places again only the addresses whose inputs have
 * changed, with all Services and addresses that are tied to them by sharing. Those addresses depend
 * on the others only through the {@link NodeLoad}.
 *
 * <p>A change of the nodes, the speakers or the configuration causes a full pass. Only a full pass
 * evens out the first standbys of unchanged addresses, as after deletions. Not thread-safe.
 */
public final class IncrementalPlacement {
  /** The input of the previous pass, and its result. */
  private record Last(PlacementInput input, PlacementResult result) {}

  /** What a small pass places again, including the Services and addresses that are gone. */
  private record Scope(Set<ServiceKey> services, Set<IpAddress> addresses) {}

  private final PlacementSettings settings;
  private final PassCheck check;
  private final AddressIndex index = new AddressIndex();
  private Map<ServiceKey, List<IpAddress>> indexed = Map.of();
  private NodeLoad load = new NodeLoad();
  private Optional<Last> last = Optional.empty();

  /**
   * The addresses that the last pass gave another owner. That choice may have depended on the load.
   */
  private List<IpAddress> moving = List.of();

  public IncrementalPlacement(PlacementSettings settings, PassCheck check) {
    this.settings = settings;
    this.check = check;
  }

  /** Computes the next plan. If nothing in it changes, it may keep the version that it had. */
  public PlacementResult place(PlacementInput input, PlanVersion version) {
    Set<ServiceKey> readdressed = PersistentMap.changedKeys(indexed, input.addressesByService());
    readdressed.forEach(
        key ->
            index.update(
                key,
                indexed.getOrDefault(key, List.of()),
                input.addressesByService().getOrDefault(key, List.of())));
    indexed = input.addressesByService();
    Optional<PlacementResult> small =
        last.filter(
                before ->
                    input.snapshot().configuration().isPresent()
                        && input.snapshot().differsOnlyInServices(before.input().snapshot())
                        && input.speakers().equals(before.input().speakers())
                        && input.missing().equals(before.input().missing()))
            .map(
                before ->
                    smallPass(
                        before.result(),
                        input,
                        scope(before.input(), input, readdressed),
                        version));
    PlacementResult result =
        small.filter(unchecked -> !check.isDue()).orElseGet(() -> fullPass(input, version));
    if (check.isDue()) {
      small.ifPresent(checked -> check.compare("owners", summary(checked), summary(result)));
    }
    last = Optional.of(new Last(input, result));
    return result;
  }

  private PlacementResult fullPass(PlacementInput input, PlanVersion version) {
    load = new NodeLoad();
    return run(input, version);
  }

  private PlacementResult run(PlacementInput input, PlanVersion version) {
    PlacementResult result = Placement.place(input, settings, version, load);
    moving =
        result.plan().assignments().keySet().stream()
            .filter(
                address -> !owner(result.plan(), address).equals(owner(input.previous(), address)))
            .toList();
    return result;
  }

  private Scope scope(PlacementInput before, PlacementInput input, Set<ServiceKey> readdressed) {
    Deque<ServiceKey> pending = new ArrayDeque<>(readdressed);
    pending.addAll(input.snapshot().changedServices(before.snapshot()));
    pending.addAll(input.pods().changedServices(before.pods()));
    Scope scope = new Scope(new HashSet<>(), new HashSet<>());
    Stream.of(
            moving,
            Differences.between(before.previous(), input.previous()),
            before.namedAddresses(),
            input.namedAddresses())
        .forEach(addresses -> include(addresses, scope, pending));
    while (!pending.isEmpty()) {
      ServiceKey service = pending.remove();
      if (scope.services().add(service)) {
        include(before.addressesByService().getOrDefault(service, List.of()), scope, pending);
        include(input.addressesByService().getOrDefault(service, List.of()), scope, pending);
      }
    }
    return scope;
  }

  private void include(Collection<IpAddress> addresses, Scope scope, Deque<ServiceKey> pending) {
    for (IpAddress address : addresses) {
      if (scope.addresses().add(address)) {
        pending.addAll(index.services(address));
      }
    }
  }

  private PlacementResult smallPass(
      PlacementResult before, PlacementInput input, Scope scope, PlanVersion version) {
    if (scope.addresses().isEmpty()) {
      return before;
    }
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    scope
        .services()
        .forEach(key -> held.compute(key, (same, none) -> input.addressesByService().get(key)));
    scope.addresses().forEach(load::forget);
    PlacementResult part = run(input.withAddresses(held), version);
    Plan plan = merged(before.plan(), part.plan(), scope.addresses());
    return new PlacementResult(
        plan,
        input.missing().nodes().isEmpty()
            ? plan
            : merged(before.observed(), part.observed(), scope.addresses()),
        merged(before.explanations(), part.explanations(), scope.addresses()),
        merged(before.unannounced(), part.unannounced(), scope.addresses()),
        merged(before.unannouncedServices(), part.unannouncedServices(), scope.services()),
        merged(before.nodesWithLocalPods(), part.nodesWithLocalPods(), scope.addresses()),
        Stream.concat(
                before.events().stream()
                    .filter(event -> !scope.services().contains(ServiceKey.of(event.regarding()))),
                part.events().stream())
            .toList());
  }

  private static <K, V> Map<K, V> merged(Map<K, V> all, Map<K, V> part, Set<K> scope) {
    return PersistentMap.copyOf(all).updated(scope, part::get);
  }

  private static Plan merged(Plan all, Plan part, Set<IpAddress> scope) {
    if (scope.stream()
        .allMatch(address -> all.assignment(address).equals(part.assignment(address)))) {
      return all;
    }
    List<Assignment> assignments = new ArrayList<>(all.assignments().values());
    assignments.removeIf(planned -> scope.contains(planned.address()));
    assignments.addAll(part.assignments().values());
    return Plan.of(part.version(), assignments, part.pools());
  }

  private static Optional<Candidate> owner(Plan plan, IpAddress address) {
    return plan.assignment(address).flatMap(Assignment::owner);
  }

  /**
   * Returns the facts of a result, apart from the order of the standbys, which only evens out the
   * load.
   */
  private Set<Object> summary(PlacementResult result) {
    Set<Object> facts = new HashSet<>(result.events());
    for (Assignment planned : result.plan().assignments().values()) {
      List<Candidate> candidates = planned.candidates();
      facts.add(
          List.of(
              planned.address(),
              planned.services(),
              planned.owner(),
              planned.epoch(),
              candidates.size() < settings.maxCandidates()
                  ? Set.copyOf(candidates)
                  : candidates.size(),
              planned.retiring(),
              planned.formerOwners(),
              planned.unready(),
              planned.sessions()));
    }
    Stream.of(
            result.explanations(),
            result.unannounced(),
            result.unannouncedServices(),
            result.nodesWithLocalPods())
        .forEach(map -> facts.addAll(map.entrySet()));
    return facts;
  }
}
