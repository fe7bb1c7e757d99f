package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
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

/** Decides which addresses the Services have. Pure; allocator/DESIGN.md has the rules. */
public final class Allocation {

  private Allocation() {}

  /**
   * Allocates addresses for all Services of one snapshot. It is idempotent: with the returned
   * ledger and the same snapshot, or one that shows the writes, it changes nothing. Without a
   * configuration it changes nothing either.
   *
   * @param ledger the ledger from the previous pass; {@link Ledger#EMPTY} at first
   */
  public static AllocationResult reconcile(
      ClusterSnapshot snapshot, Ledger ledger, AllocationSettings settings) {
    return reconcile(snapshot, ledger, settings, OptionalLong.empty());
  }

  /**
   * Allocates addresses in a cluster that may be in the middle of a change.
   *
   * @param nanos the time of the pass, which lets {@link SharingGrace} defer conflicts; empty to
   *     get the final result at once
   */
  public static AllocationResult reconcile(
      ClusterSnapshot snapshot, Ledger ledger, AllocationSettings settings, OptionalLong nanos) {
    return snapshot
        .configuration()
        .map(
            configuration ->
                new AllocationPass(snapshot, configuration, ledger, settings, nanos).run())
        .orElseGet(() -> unchanged(snapshot, ledger, settings));
  }

  /** Whether Herald is responsible for allocating this Service's address. */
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

  /** Returns for each pool, sorted by name, whether it could give {@code service} an address. */
  public static List<PoolVerdict> judgePools(
      Service service,
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      AllocationSettings settings) {
    return snapshot.configuration().stream()
        .map(
            valid ->
                new PoolChecker(valid.pools(), snapshot, held, settings.quarantined(), service))
        .flatMap(judge -> judge.verdicts().stream())
        .toList();
  }

  private static AllocationResult unchanged(
      ClusterSnapshot snapshot, Ledger ledger, AllocationSettings settings) {
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    for (Service service : snapshot.services().values()) {
      if (isOurs(service, settings.loadBalancerClass()) && !service.ingress().isEmpty()) {
        held.put(service.key(), service.ingress());
      }
    }
    return new AllocationResult(
        ledger,
        List.of(),
        List.of(),
        held,
        Set.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Set.of(),
        Remarks.NONE);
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
