package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.Differences;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementInput;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the {@link ProbeTargets} up to date. As long as each chosen Service keeps its place, only
 * the Services that have changed can join them, so the others need no look. Not thread-safe.
 */
final class ProbeTargetChoice {
  /** The inputs of the previous choice, and its result. */
  private record Last(
      PlacementInput input, Plan plan, List<RoutedAddress> routed, ProbeTargets choice) {}

  private final PassCheck check;
  private Optional<Last> last = Optional.empty();

  ProbeTargetChoice(PassCheck check) {
    this.check = check;
  }

  /** Returns the targets for a plan that was computed from {@code input}. */
  List<ProbeTarget> update(PlacementInput input, Plan plan, List<RoutedAddress> routed) {
    Optional<ProbeTargets> small =
        last.filter(before -> before.input().speakers().equals(input.speakers()))
            .flatMap(
                before ->
                    Optional.of(amongChanged(before, input, plan, routed))
                        .filter(choice -> !choice.hasVacancySince(before.choice())));
    ProbeTargets choice =
        small
            .filter(unchecked -> !check.isDue())
            .orElseGet(
                () ->
                    ProbeTargets.among(
                        input.snapshot(), plan.assignments().values(), routed, input.speakers()));
    if (check.isDue()) {
      small.ifPresent(
          checked ->
              check.compare(
                  "probe targets", Set.copyOf(checked.targets()), Set.copyOf(choice.targets())));
    }
    last = Optional.of(new Last(input, plan, routed, choice));
    return choice.targets();
  }

  private static ProbeTargets amongChanged(
      Last before, PlacementInput input, Plan plan, List<RoutedAddress> routed) {
    Set<ServiceKey> services = input.snapshot().changedServices(before.input().snapshot());
    services.addAll(before.choice().members());
    Differences.between(before.plan(), plan)
        .forEach(
            address ->
                plan.assignment(address).ifPresent(planned -> services.addAll(planned.services())));
    Differences.between(before.routed(), routed).forEach(route -> services.add(route.service()));
    Set<IpAddress> addresses = new TreeSet<>();
    services.forEach(
        key -> addresses.addAll(input.addressesByService().getOrDefault(key, List.of())));
    return ProbeTargets.among(
        input.snapshot(),
        addresses.stream().flatMap(address -> plan.assignment(address).stream()).toList(),
        routed.stream().filter(route -> services.contains(route.service())).toList(),
        input.speakers());
  }
}
