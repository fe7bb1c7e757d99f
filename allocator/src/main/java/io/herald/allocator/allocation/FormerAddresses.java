package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.LastAddresses;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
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
   * Returns the words that tell in an event why a Service got these addresses, if it had them
   * before.
   */
  String describeOrigin(Service service, List<IpAddress> assigned) {
    if (Collections.disjoint(assigned, all(service))
        || assigned.stream().anyMatch(address -> table.claims().reservedFor(address).isPresent())) {
      return "";
    }
    return Collections.disjoint(assigned, LastAddresses.of(service))
        ? ", which was remembered for this Service's name"
        : ", which was remembered in the annotation " + ServiceAnnotation.LAST_ADDRESSES.key();
  }

  /**
   * Returns the pools to try for a Service that names none. Those of its previous addresses come
   * first, even if the addresses are taken, so that it stays on the same network. Only a pool that
   * {@linkplain #outranking outranks} them comes before them.
   */
  Stream<AddressPool> candidatePools(Service service) {
    Stream<AddressPool> displacedFrom =
        taken(service).stream()
            .flatMap(address -> pools.covering(address).stream())
            .distinct()
            .filter(pool -> pools.mayAllocate(pool, service, Optional.empty()));
    Stream<AddressPool> previous =
        Stream.concat(poolsWithFormerAddress(service), displacedFrom)
            .flatMap(pool -> Stream.concat(outranking(pool, service), Stream.of(pool)));
    return Stream.concat(previous, pools.automaticFor(service));
  }

  /**
   * Returns the pools that rank higher for the Service than the one in which an address is
   * remembered for it, and that have room. A pool whose only free addresses are remembered for
   * others has none, or Services that are created again together would swap their addresses. A
   * reservation and a restored Service's annotation outrank every pool.
   */
  private Stream<AddressPool> outranking(AddressPool previous, Service service) {
    boolean isOnlyRemembered =
        table.claims().preferred(service).stream()
            .filter(previous::contains)
            .noneMatch(
                address ->
                    table.claims().reservedFor(address).equals(Optional.of(service.key()))
                        || LastAddresses.of(service).contains(address));
    return pools
        .automaticFor(service)
        .takeWhile(pool -> isOnlyRemembered && PoolIndex.BY_RANK.compare(pool, previous) < 0)
        .filter(
            pool ->
                service.clusterIps().stream()
                    .map(IpAddress::family)
                    .anyMatch(
                        family ->
                            pool.network().provides(family) || table.hasUnclaimed(pool, family)));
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
