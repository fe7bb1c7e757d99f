package io.herald.allocator.allocation;

import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state that the allocator carries from one allocation pass to the next. It adds what the watch
 * does not show yet, and may be lost: {@link #EMPTY} is always a correct start, because the
 * allocator recovers the addresses from the Services' statuses.
 *
 * @param allocations the addresses of each Service, including those that are still being written
 * @param pendingWrites the status writes that the watch does not show yet
 * @param publishedEvents the events that were already published for persistent problems, by Service
 * @param foreignAddresses the addresses from other controllers or {@code externalIPs} that Herald
 *     announces for each Service
 */
public record AllocationState(
    Map<ServiceKey, AllocatedAddresses> allocations,
    Map<ServiceKey, PendingWrite> pendingWrites,
    Map<ObjectRef, Set<PublishedEvent>> publishedEvents,
    Map<ServiceKey, List<IpAddress>> foreignAddresses) {

  public static final AllocationState EMPTY =
      new AllocationState(Map.of(), Map.of(), Map.of(), Map.of());

  public AllocationState {
    allocations = PersistentMap.copyOf(allocations);
  }

  /**
   * Returns the initial state of an allocator that takes over from another one. The state records
   * only which Services the last plan lists for each address. Several Services can request the same
   * address that Herald does not allocate, such as an external IP, and only the plan shows which of
   * them had it.
   */
  public static AllocationState fromPlan(Plan plan) {
    Map<ServiceKey, List<IpAddress>> planned = new HashMap<>();
    plan.assignments()
        .forEach(
            (address, assignment) ->
                assignment
                    .services()
                    .forEach(
                        service ->
                            planned
                                .computeIfAbsent(service, unused -> new ArrayList<>())
                                .add(address)));
    return new AllocationState(Map.of(), Map.of(), Map.of(), planned);
  }

  /**
   * Returns this state with pending status writes marked as done or failed. A result is ignored if
   * the write is outdated, met a conflict, or found the Service deleted, since the watch will show
   * what has happened. The call copies all pending writes, so callers collect the results first.
   */
  public AllocationState withWriteResults(List<WriteResult> results) {
    Map<ServiceKey, PendingWrite> changed = new HashMap<>(pendingWrites);
    for (WriteResult each : results) {
      ServiceKey key = each.update().service().key();
      PendingWrite pending = PendingWrite.of(each.update());
      if (each.result() instanceof StatusResult.Written) {
        changed.replace(key, pending, pending.withState(PendingWrite.State.DONE));
      } else if (each.result() instanceof StatusResult.Failed) {
        changed.replace(key, pending, pending.withState(PendingWrite.State.FAILED));
      }
    }
    return new AllocationState(allocations, changed, publishedEvents, foreignAddresses);
  }

  public Map<ServiceKey, List<IpAddress>> held() {
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    allocations.forEach((service, allocated) -> held.put(service, allocated.addresses()));
    return held;
  }

  /**
   * Returns those allocated addresses of each Service that its status shows, or that have been
   * written successfully. Only these may be announced, since a pending write may still be rejected
   * or conflict with another one.
   */
  public Map<ServiceKey, List<IpAddress>> addressesInStatus(ClusterSnapshot snapshot) {
    return inStatus(held(), snapshot);
  }

  Map<ServiceKey, List<IpAddress>> inStatus(
      Map<ServiceKey, List<IpAddress>> held, ClusterSnapshot snapshot) {
    List<ServiceKey> unwritten =
        pendingWrites.keySet().stream()
            .filter(
                key ->
                    pendingWrites.get(key).state() != PendingWrite.State.DONE
                        && held.containsKey(key))
            .toList();
    return PersistentMap.copyOf(held)
        .updated(
            unwritten,
            key ->
                held.get(key).stream()
                    .filter(snapshot.services().get(key).ingress()::contains)
                    .toList());
  }

  /**
   * Returns a copy with only the addresses that have reached the Services' statuses, and without
   * pending writes and published events.
   */
  public AllocationState withAddressesInStatus(ClusterSnapshot snapshot) {
    Map<ServiceKey, AllocatedAddresses> kept = new HashMap<>();
    addressesInStatus(snapshot)
        .forEach(
            (service, addresses) ->
                kept.put(service, allocations.get(service).withAddresses(addresses)));
    return new AllocationState(kept, Map.of(), Map.of(), foreignAddresses);
  }

  /** A write of a Service's status, and the API server's response. */
  public record WriteResult(StatusUpdate update, StatusResult result) {}

  /** The reason and message of an event about a persistent problem. */
  public record PublishedEvent(String reason, String message) {}
}
