package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out which of the addresses that a Service had before it can get back, and from which pools.
 */
final class FormerAddresses {

  private final PoolIndex pools;
  private final PendingPools pendingPools;
  private final AddressTable table;
  private final Map<ServiceKey, AllocatedAddresses> previousAllocations;

  FormerAddresses(
      PoolIndex pools,
      PendingPools pendingPools,
      AddressTable table,
      Map<ServiceKey, AllocatedAddresses> previousAllocations) {
    this.pools = pools;
    this.pendingPools = pendingPools;
    this.table = table;
    this.previousAllocations = previousAllocations;
  }

  /** Returns the Service's previous addresses, whether they are available or not. */
  List<IpAddress> all(Service service) {
    return table.claims().former(service);
  }

  /** Returns whether the Service came with a record of previous addresses, as after a restore. */
  boolean isReturning(Service service) {
    if (service.ingress().isEmpty()) {
      return !table.claims().former(service).isEmpty();
    }
    AllocatedAddresses before = previousAllocations.get(service.key());
    return before != null && before.returning() && before.uid().equals(service.uid());
  }

  /**
   * Returns the previous addresses of a returning Service that are in a pool, but that it cannot
   * get back, usually because another Service or host has them.
   */
  Set<IpAddress> taken(Service service) {
    if (!isReturning(service)) {
      return Set.of();
    }
    return table.claims().former(service).stream()
        .filter(address -> !table.users(address).contains(service.key()))
        .filter(
            address ->
                pools
                    .covering(address)
                    .filter(pool -> !table.isAvailable(address, pool, service))
                    .isPresent())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns whether one of the Service's previous addresses is still available. */
  boolean canGetBack(Service service) {
    return poolsWithFormerAddress(service).findAny().isPresent();
  }

  /**
   * Returns the pools to try for a Service that names none. Those of its previous addresses come
   * first, even if the addresses are taken, so that it stays on the same network.
   */
  Stream<AddressPool> candidatePools(Service service) {
    Stream<AddressPool> displacedFrom =
        taken(service).stream()
            .flatMap(address -> pools.covering(address).stream())
            .distinct()
            .filter(pool -> pools.mayAllocate(pool, service, Optional.empty()));
    return Stream.concat(
        Stream.concat(poolsWithFormerAddress(service), displacedFrom), pools.automaticFor(service));
  }

  /**
   * Returns the pools from which the Service may get an address, and in which one of its previous
   * addresses is available.
   */
  private Stream<AddressPool> poolsWithFormerAddress(Service service) {
    return table.claims().preferred(service).stream()
        .flatMap(
            address ->
                pools
                    .covering(address)
                    .filter(pool -> table.isAvailable(address, pool, service))
                    .filter(
                        pool -> pools.mayAllocate(pool, service, namedPool(service, pool, address)))
                    .stream());
  }

  /**
   * Returns the pool that a Service asks for. A reservation counts as asking, so it needs no {@code
   * autoAssign}.
   */
  private Optional<String> namedPool(Service service, AddressPool pool, IpAddress address) {
    return Annotations.addressPool(service)
        .or(() -> table.claims().reservedFor(address).map(named -> pool.name()));
  }

  /**
   * Returns the addresses that a change of the pools has just taken from a Service, if it can have
   * them back in place of those that it holds now.
   */
  Optional<Choice.Found> undoDisplacement(Service service, Request request, List<IpAddress> held) {
    return table
        .claims()
        .displaced(service.key())
        .filter(own -> request.addresses().isEmpty() && !held.containsAll(own))
        .filter(
            own ->
                Stream.of(IpFamily.values())
                    .allMatch(
                        family ->
                            AdditionalAddresses.count(own, family)
                                == AdditionalAddresses.count(held, family)))
        .filter(own -> pendingPools.allows(service, own, request.pool()))
        .flatMap(
            own ->
                pools
                    .owning(own)
                    .filter(
                        pool ->
                            pools.allows(pool, service)
                                && request.pool().orElse(pool.name()).equals(pool.name()))
                    .filter(
                        pool ->
                            own.stream()
                                .allMatch(
                                    address ->
                                        held.contains(address)
                                            || table.isAvailable(address, pool, service)))
                    .map(pool -> new Choice.Found(own, pool.name())));
  }
}
