package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.PassCheck;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Returns what {@link Allocation#reconcile} would, but leaves out the <em>settled</em> Services
 * that have not changed. A Service is settled if its status shows all that it asks for, nothing is
 * reported about it, and it cannot share an address. Another Service can affect it only by asking
 * for its address, and is then decided together with it.
 *
 * <p>Any change that is not a Service's own, such as that of a pool or a node, causes a full pass.
 * Not thread-safe.
 */
public final class IncrementalAllocation {
  /** The inputs of the previous pass, and its result. */
  private record Last(
      ClusterSnapshot snapshot, AllocationSettings settings, AllocationResult result) {}

  private final PassCheck check;
  private final Map<IpAddress, ServiceKey> settled = new HashMap<>();
  private Set<ServiceKey> unsettled = Set.of();
  private Optional<Last> last = Optional.empty();

  public IncrementalAllocation(PassCheck check) {
    this.check = check;
  }

  /** Allocates addresses, with the parameters and the result of {@link Allocation#reconcile}. */
  public AllocationResult reconcile(
      ClusterSnapshot snapshot,
      AllocationState previous,
      AllocationSettings settings,
      OptionalLong nanos) {
    Optional<AllocationResult> small =
        last.filter(
                before ->
                    snapshot.configuration().isPresent()
                        && snapshot.differsOnlyInServices(before.snapshot())
                        && settings.equals(before.settings().withClaims(settings.claims()))
                        && previous.allocations().equals(before.result().state().allocations()))
            .map(before -> smallPass(before, snapshot, previous, settings, nanos));
    if (small.isPresent() && !check.isDue()) {
      last = Optional.of(new Last(snapshot, settings, small.get()));
      return small.get();
    }
    AllocationResult full = Allocation.reconcile(snapshot, previous, settings, nanos);
    small.ifPresent(result -> check.compare("addresses", summary(result), summary(full)));
    settled.clear();
    classify(snapshot.services().keySet(), snapshot, settings, full);
    last = Optional.of(new Last(snapshot, settings, full));
    return full;
  }

  /**
   * Returns whether the last pass has put off a conflict between Services that share an address.
   */
  public boolean hasDeferredConflicts() {
    return last.stream()
        .flatMap(pass -> unsettled.stream().map(pass.result().state().allocations()::get))
        .anyMatch(allocated -> allocated != null && allocated.deferredAt().isPresent());
  }

  private AllocationResult smallPass(
      Last before,
      ClusterSnapshot snapshot,
      AllocationState previous,
      AllocationSettings settings,
      OptionalLong nanos) {
    Map<ServiceKey, List<IpAddress>> held = before.result().addressesByService();
    Set<ServiceKey> scope = new HashSet<>();
    Set<ServiceKey> added = snapshot.changedServices(before.snapshot());
    added.addAll(unsettled);
    added.addAll(PersistentMap.changedKeys(before.settings().claims(), settings.claims()));
    for (int attempt = 1; ; attempt++) {
      scope.addAll(added);
      added.forEach(
          key ->
              held.getOrDefault(key, List.of()).forEach(address -> settled.remove(address, key)));
      AllocationPass pass =
          new AllocationPass(
              snapshot, snapshot.configuration().orElseThrow(), previous, settings, nanos, settled);
      AllocationResult part =
          pass.run(scope.stream().map(snapshot.services()::get).filter(Objects::nonNull).toList());
      added = pass.disturbed();
      if (added.isEmpty()) {
        classify(scope, snapshot, settings, part);
        return part.completedBy(before.result(), scope);
      }
      if (attempt > 1) {
        // The pass has been repeated already. Include all Services, so that it runs at most three
        // times.
        added = snapshot.services().keySet();
      }
    }
  }

  /** Records which of the Services that a pass has just decided are settled. */
  private void classify(
      Set<ServiceKey> decided,
      ClusterSnapshot snapshot,
      AllocationSettings settings,
      AllocationResult result) {
    unsettled = new HashSet<>();
    for (ServiceKey key : decided) {
      Service service = snapshot.services().get(key);
      if (service == null) {
        continue;
      }
      if (isSettled(service, settings, result)) {
        service.ingress().forEach(address -> settled.put(address, key));
      } else {
        unsettled.add(key);
      }
    }
  }

  private static boolean isSettled(
      Service service, AllocationSettings settings, AllocationResult result) {
    AllocationState state = result.state();
    if (state.pendingWrites().containsKey(service.key())
        || state.publishedEvents().containsKey(service.ref())
        || service.annotations().containsKey(ServiceAnnotation.ANNOUNCE_FOREIGN.key())) {
      return false;
    }
    if (!service.loadBalancer()) {
      return service.ingress().isEmpty();
    }
    AllocatedAddresses allocated = state.allocations().get(service.key());
    return allocated != null
        && Allocation.isOurs(service, settings.loadBalancerClass())
        && allocated.addresses().equals(service.ingress())
        && allocated.addresses().size() == service.clusterIps().size()
        && allocated.deferredAt().isEmpty()
        && !allocated.sharing().isShareable()
        && !settings.claims().containsKey(service.key())
        && !AdditionalAddresses.areRequestedBy(service);
  }

  /** Returns the facts of a result in a form that does not depend on the order of the decisions. */
  static Set<Object> summary(AllocationResult result) {
    Set<Object> facts = new HashSet<>();
    AllocationState state = result.state();
    Stream.of(
            state.allocations(),
            state.pendingWrites(),
            state.publishedEvents(),
            state.foreignAddresses(),
            result.unassigned(),
            result.waitingForLeases())
        .forEach(map -> facts.addAll(map.entrySet()));
    Stream.of(
            result.writes(), result.events(), result.adoptedAddresses(), result.awaitedAddresses())
        .forEach(facts::addAll);
    return facts;
  }
}
