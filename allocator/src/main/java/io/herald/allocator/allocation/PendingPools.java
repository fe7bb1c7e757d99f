package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The pools of the newest configuration, if that is not active yet or was rejected. Such a
 * configuration takes no address from any Service, but a new address is allocated only if both it
 * and the active configuration allow that. So no Service gets a new address from a pool or
 * ConfigMap that was deleted. This class also explains failures that are due to a rejected pool.
 */
final class PendingPools {

  private static final Set<String> SOURCES = Set.of("IPAddressPool", "ConfigMap");

  /**
   * The reasons for not getting an address that a correction of the configuration would not remove.
   * Their messages do not mention the configuration's errors.
   */
  private static final Set<Unassigned.Cause> INDEPENDENT_CAUSES =
      Set.of(
          Unassigned.Cause.OCCUPIED,
          Unassigned.Cause.RESERVED,
          Unassigned.Cause.NOT_SHARED,
          Unassigned.Cause.PORT_IN_USE);

  private final Optional<PoolIndex> successor;
  private final boolean activatesSoon;
  private final List<AddressPool> rejectedPools;
  private final List<ConfigurationProblem> problems;

  PendingPools(ClusterSnapshot snapshot) {
    PendingConfiguration pending = snapshot.pending();
    successor =
        pending.successor().map(next -> new PoolIndex(next.pools(), snapshot.namespaceLabels()));
    activatesSoon = pending.activatesSoon();
    rejectedPools = pending.invalidPools();
    problems =
        snapshot.problems().stream()
            .filter(problem -> problem.isInvalidating())
            .filter(problem -> SOURCES.contains(problem.object().kind()))
            .toList();
  }

  boolean willActivateSoon() {
    return activatesSoon;
  }

  /**
   * Returns the parts of an active pool from which the pending configuration would also give the
   * Service an address. Returns the whole pool if no configuration is pending.
   */
  List<AddressPool> remainingParts(AddressPool pool, Service service, Optional<String> requested) {
    return successor
        .map(next -> next.intersect(pool, service, requested))
        .orElseGet(() -> List.of(pool));
  }

  /**
   * Returns whether Services may wait for this pool to get a DHCP lease or an IPv6 prefix. They may
   * unless a pending configuration changes or removes the pool.
   */
  boolean mayGrow(AddressPool pool) {
    return successor.isEmpty() || successor.get().named(pool.name()).equals(Optional.of(pool));
  }

  /**
   * Returns whether the pending configuration, if there is one, also allows the Service to have
   * these addresses.
   *
   * @param requested the pool that the Service asks for
   */
  boolean allows(Service service, List<IpAddress> addresses, Optional<String> requested) {
    if (successor.isEmpty()) {
      return true;
    }
    PoolIndex next = successor.get();
    List<IpAddress> others =
        addresses.stream().filter(address -> !isAllowedInOverlap(next, service, address)).toList();
    return others.isEmpty()
        || next.owning(others)
            .filter(pool -> next.allows(pool, service))
            .filter(pool -> requested.map(pool.name()::equals).orElse(true))
            .isPresent();
  }

  /**
   * Returns whether the address is in several overlapping pools of a rejected configuration, and
   * all of them allow the Service. The Service can then keep the address, whichever pool has it
   * once the overlap is corrected.
   */
  private boolean isAllowedInOverlap(PoolIndex next, Service service, IpAddress address) {
    List<AddressPool> pools =
        rejectedPools.stream().filter(pool -> pool.contains(address)).toList();
    return pools.size() > 1 && pools.stream().allMatch(pool -> next.allows(pool, service));
  }

  /**
   * Returns the reason why a Service gets no address, extended by an error of the newest
   * configuration if that was rejected and may be the real cause.
   */
  Choice.None explain(Choice.None none, Request request) {
    if (problems.isEmpty() || INDEPENDENT_CAUSES.contains(none.cause())) {
      return none;
    }
    Optional<AddressPool> wanted =
        rejectedPools.stream().filter(pool -> isWanted(pool, request)).findFirst();
    ConfigurationProblem problem =
        problems.stream()
            .filter(
                configurationProblem ->
                    wanted.filter(pool -> isOf(configurationProblem, pool)).isPresent())
            .findFirst()
            .orElse(problems.get(0));
    String what =
        problem.object()
            + (problem.field().isEmpty() ? "" : ": " + problem.field())
            + ": "
            + problem.message();
    return wanted.isPresent()
        ? new Choice.None(
            Unassigned.Cause.CONFIGURATION_REFUSED,
            none.error(),
            "pool %s is in a configuration that was refused: %s"
                .formatted(MetalLbFormat.quoted(wanted.get().name()), what),
            problem.fix())
        : new Choice.None(
            none.cause(),
            none.error(),
            none.detail(),
            none.fix() + "; something is wrong with the newest configuration: " + what);
  }

  private static boolean isWanted(AddressPool pool, Request request) {
    return request.pool().map(pool.name()::equals).orElse(!request.addresses().isEmpty())
        && request.addresses().stream().allMatch(pool::contains);
  }

  private static boolean isOf(ConfigurationProblem problem, AddressPool pool) {
    return problem.object().name().equals(pool.name());
  }
}
