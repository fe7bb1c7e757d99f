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
 * The pools of the newest configuration, if it is not active yet or was rejected. A newly allocated
 * address must be allowed by them too, and they may include a pool that seems missing.
 */
final class PendingPools {

  private static final Set<String> SOURCES = Set.of("IPAddressPool", "ConfigMap");

  /** These reasons hold whether or not the configuration is corrected. */
  private static final Set<Unassigned.Cause> INDEPENDENT_CAUSES =
      Set.of(Unassigned.Cause.OCCUPIED, Unassigned.Cause.NOT_SHARED, Unassigned.Cause.PORT_IN_USE);

  private final Optional<PoolIndex> successor;
  private final boolean activatesSoon;
  private final List<AddressPool> rejectedPools;
  private final List<ConfigurationProblem> problems;

  PendingPools(ClusterSnapshot snapshot) {
    PendingConfiguration pending = snapshot.pending();
    successor =
        pending.successor().map(next -> new PoolIndex(next.pools(), snapshot.namespaceLabels()));
    activatesSoon = pending.activatesSoon();
    rejectedPools = pending.rejectedPools();
    problems =
        snapshot.problems().stream()
            .filter(problem -> problem.isInvalidating())
            .filter(problem -> SOURCES.contains(problem.object().kind()))
            .toList();
  }

  /** Whether another configuration is about to become active. */
  boolean isSoon() {
    return activatesSoon;
  }

  /** Returns the parts of {@code pool} that remain valid for the Service after the change. */
  List<AddressPool> remainingParts(AddressPool pool, Service service, Optional<String> requested) {
    return successor
        .map(next -> next.common(pool, service, requested))
        .orElseGet(() -> List.of(pool));
  }

  /** Whether a pool may get further addresses from the network, since no change affects it. */
  boolean mayGrow(AddressPool pool) {
    return successor.isEmpty() || successor.get().named(pool.name()).equals(Optional.of(pool));
  }

  /** Whether the requested addresses remain valid for the Service after the change. */
  boolean allows(Service service, List<IpAddress> addresses, Optional<String> requested) {
    if (successor.isEmpty()) {
      return true;
    }
    PoolIndex next = successor.get();
    List<IpAddress> others =
        addresses.stream().filter(address -> !isAllowedInOverlap(next, service, address)).toList();
    return others.isEmpty()
        || next.owning(others)
            .filter(pool -> next.isFor(pool, service))
            .filter(pool -> requested.map(pool.name()::equals).orElse(true))
            .isPresent();
  }

  /**
   * Whether several pools have the address and all of them allow the Service. The Service can then
   * keep it, whichever pool has it after the correction.
   */
  private boolean isAllowedInOverlap(PoolIndex next, Service service, IpAddress address) {
    List<AddressPool> pools =
        rejectedPools.stream().filter(pool -> pool.contains(address)).toList();
    return pools.size() > 1 && pools.stream().allMatch(pool -> next.isFor(pool, service));
  }

  /** Adds the errors of a rejected configuration to the reason. */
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
                .formatted(Texts.quoted(wanted.get().name()), what),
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
