package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which addresses the Services have. It does no I/O.
 *
 * <p>This is the full pass, which recomputes everything for all Services at once. So a restart is
 * no special case. {@link IncrementalAllocation} gets the same result from the Services that have
 * changed.
 *
 * <p>{@code Service.status} is the source of truth. A Service keeps the addresses in its status as
 * long as the configuration and its own requests allow them, and all such addresses are reserved
 * before any new one is allocated. The {@link AllocationState} adds only what the watch does not
 * show yet. {@link ManagedService.Priority} decides between Services that have the same address.
 *
 * <p>These rules differ from MetalLB's on purpose:
 *
 * <ul>
 *   <li>Pools are tried by priority and then by name, never at random.
 *   <li>A pool whose {@code serviceAllocation} has only a priority serves all Services.
 *   <li>A pool whose {@code namespaceSelectors} match no namespace is closed, not open to all.
 *   <li>A Service with {@code PreferDualStack} and one cluster IP gets only one address.
 *   <li>The order of the addresses in a status never changes.
 *   <li>A Service with {@code externalTrafficPolicy: Local} and no selector shares with no other.
 *   <li>If there is no pool, Services get the error {@code no available IPs}.
 *   <li>An address in the status of a Service of another load-balancer class is not allocated.
 * </ul>
 */
public final class Allocation {

  private Allocation() {}

  /**
   * Allocates addresses for all Services of a snapshot, and resolves conflicts at shared addresses
   * without a grace period. The method is idempotent: a second call with the returned state changes
   * nothing, whether or not its snapshot shows the status writes yet. If the snapshot has no
   * configuration, all Services stay as they are.
   *
   * @param previous the state from the previous allocation pass, or {@link AllocationState#EMPTY}
   *     at first
   */
  public static AllocationResult reconcile(
      ClusterSnapshot snapshot, AllocationState previous, AllocationSettings settings) {
    return reconcile(snapshot, previous, settings, OptionalLong.empty());
  }

  /**
   * Allocates addresses for all Services of a snapshot. If an edit makes a Service conflict with
   * others that share its address, the Service keeps the address for a few seconds, in case the
   * others are about to be edited too (see {@link SharingGrace}).
   *
   * @param nanos the current {@link System#nanoTime}, or empty to resolve such conflicts at once
   */
  public static AllocationResult reconcile(
      ClusterSnapshot snapshot,
      AllocationState previous,
      AllocationSettings settings,
      OptionalLong nanos) {
    return snapshot
        .configuration()
        .map(
            configuration ->
                new AllocationPass(snapshot, configuration, previous, settings, nanos, Map.of())
                    .run(snapshot.services().values()))
        .orElseGet(() -> unchanged(snapshot, previous, settings));
  }

  /**
   * Returns whether Herald allocates this Service's addresses, which it does for Services of type
   * LoadBalancer with the given class.
   */
  public static boolean isOurs(Service service, Optional<String> loadBalancerClass) {
    return service.loadBalancer() && service.loadBalancerClass().equals(loadBalancerClass);
  }

  /** Returns the Services whose addresses were allocated from a pool, the oldest first. */
  public static List<Service> holders(
      ClusterSnapshot snapshot, String pool, Optional<String> loadBalancerClass) {
    return snapshot.services().values().stream()
        .filter(
            service ->
                isOurs(service, loadBalancerClass)
                    && Annotations.allocatedFrom(service).equals(Optional.of(pool)))
        .sorted(Comparator.comparing(Service::created).thenComparing(Service::key))
        .toList();
  }

  /**
   * Returns for each pool, sorted by name, whether it could give {@code service} an address, and if
   * not, why.
   *
   * @param held the addresses that each Service has
   */
  public static List<PoolVerdict> checkPools(
      Service service,
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      AllocationSettings settings) {
    return snapshot.configuration().stream()
        .map(
            valid ->
                new PoolChecker(valid.pools(), snapshot, held, settings.quarantined(), service))
        .flatMap(checker -> checker.verdicts().stream())
        .toList();
  }

  private static AllocationResult unchanged(
      ClusterSnapshot snapshot, AllocationState previous, AllocationSettings settings) {
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    for (Service service : snapshot.services().values()) {
      if (isOurs(service, settings.loadBalancerClass()) && !service.ingress().isEmpty()) {
        held.put(service.key(), service.ingress());
      }
    }
    return new AllocationResult(
        previous,
        List.of(),
        List.of(),
        held,
        Set.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Set.of(),
        AllocationWarnings.NONE);
  }

  /** Returns the specific addresses that a Service asks for, or none if its request is invalid. */
  public static List<IpAddress> requestedAddresses(Service service) {
    Request request = Request.of(service);
    return Stream.concat(request.addresses().stream(), request.additional().stream()).toList();
  }

  /** Returns the path of the field with the {@link #requestedAddresses}. */
  public static String requestField(Service service) {
    return Request.field(service);
  }
}
