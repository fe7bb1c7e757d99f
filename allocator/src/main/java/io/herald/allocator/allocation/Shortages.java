package io.herald.allocator.allocation;

import io.herald.allocator.allocation.Unassigned.Cause;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why no pool has an address for a Service, and what would fix that. */
final class Shortages {

  private static final int MAX_NAMED = 3;

  private final PoolIndex pools;
  private final AddressTable table;
  private final DynamicPoolRules dynamicPools;
  private final Collection<Service> services;

  /** The namespace in which an operator must create pools, as messages name it. */
  private final String poolNamespace;

  /**
   * For each full pool, by name, a few Services that have one of its addresses although they
   * request neither the pool nor an address. They are named in the error message of a Service that
   * does request the pool. The lists are cached because finding them reads all Services, and
   * thousands of Services may wait for one pool.
   */
  private final Map<String, List<ServiceKey>> unaskedUsers = new HashMap<>();

  Shortages(
      PoolIndex pools,
      AddressTable table,
      DynamicPoolRules dynamicPools,
      Collection<Service> services,
      String poolNamespace) {
    this.pools = pools;
    this.table = table;
    this.dynamicPools = dynamicPools;
    this.services = services;
    this.poolNamespace = poolNamespace;
  }

  /** Explains why a Service that names neither a pool nor an address has found none. */
  Choice.None ofAllPools(Service service, IpStack stack) {
    if (pools.isEmpty()) {
      return new Choice.None(
          Cause.NO_POOL,
          "no available IPs",
          "there is no configuration with a usable pool",
          "create an IPAddressPool and an L2Advertisement in " + poolNamespace);
    }
    Cause cause = shortage(service, stack);
    if (cause == Cause.POOL_NOT_FOR_SERVICE) {
      return noPoolFor(service);
    }
    String fix =
        "add addresses to a pool that has autoAssign and allows this Service"
            + (cause == Cause.WRONG_FAMILY
                ? "; none has addresses of every family in the Service's spec.ipFamilies"
                : "");
    return new Choice.None(
        cause, "no available IPs", fix + recordShortage(pools.automaticFor(service)));
  }

  Choice.None unknownPool(String name) {
    return new Choice.None(
        Cause.UNKNOWN_POOL,
        "unknown pool " + MetalLbFormat.quoted(name),
        "correct the annotation "
            + AddressChooser.POOL_ANNOTATION
            + ", or create the pool in "
            + poolNamespace
            + "; pools in other namespaces are ignored");
  }

  /** Names the restriction that keeps a Service out of every pool with {@code autoAssign}. */
  private Choice.None noPoolFor(Service service) {
    List<AddressPool> forNamespace =
        pools.all().stream().filter(pool -> pools.allowsNamespace(pool, service)).toList();
    List<AddressPool> allowing =
        forNamespace.stream().filter(pool -> pools.allows(pool, service)).toList();
    String detail;
    String fix;
    if (forNamespace.isEmpty()) {
      detail =
          "no pool's spec.serviceAllocation allows the namespace "
              + MetalLbFormat.quoted(service.key().namespace());
      fix =
          "add the namespace to spec.serviceAllocation.namespaces of a pool (%s), or create a pool for it"
              .formatted(names(pools.all()));
    } else if (allowing.isEmpty()) {
      detail = "no pool's spec.serviceAllocation.serviceSelectors match this Service's labels";
      fix =
          "give the Service the labels that a pool selects (%s), or create a pool for it"
              .formatted(names(forNamespace));
    } else {
      detail = "every pool that allows this Service has spec.autoAssign: false";
      fix =
          "name a pool (%s) in the annotation %s, or give it spec.autoAssign: true"
              .formatted(names(allowing), AddressChooser.POOL_ANNOTATION);
    }
    return new Choice.None(Cause.POOL_NOT_FOR_SERVICE, "no available IPs", detail, fix);
  }

  private static String names(List<AddressPool> named) {
    return named.stream().limit(MAX_NAMED).map(AddressPool::name).collect(Collectors.joining(", "))
        + (named.size() > MAX_NAMED ? " and others" : "");
  }

  private Cause shortage(Service service, IpStack stack) {
    if (pools.automaticFor(service).findAny().isEmpty()) {
      return Cause.POOL_NOT_FOR_SERVICE;
    }
    return pools.automaticFor(service).anyMatch(pool -> AddressChooser.hasFamilies(pool, stack))
        ? Cause.POOL_FULL
        : Cause.WRONG_FAMILY;
  }

  /**
   * Explains why a pool has no address.
   *
   * @param requested whether the Service has named the pool, so that other users of the pool are
   *     worth naming
   */
  Choice.None exhausted(String pool, IpStack stack, boolean requested) {
    String error =
        "no available IPs in pool " + MetalLbFormat.quoted(pool) + " for " + stack + " IPFamily";
    String fix =
        "add addresses to the pool's spec.addresses, or name another pool in the annotation "
            + AddressChooser.POOL_ANNOTATION
            + recordShortage(pools.named(pool).stream());
    Optional<IpFamily> missing =
        pools
            .named(pool)
            .flatMap(
                found ->
                    Stream.of(IpFamily.values())
                        .filter(
                            family ->
                                (stack == IpStack.DUAL || stack == IpStack.of(family))
                                    && !found.has(family))
                        .findFirst());
    if (missing.isPresent()) {
      return new Choice.None(
          Cause.WRONG_FAMILY, error, "the pool has no " + missing.get() + " addresses", fix);
    }
    List<ServiceKey> unasked =
        requested ? unaskedUsers.computeIfAbsent(pool, this::findUnaskedUsers) : List.of();
    return unasked.isEmpty()
        ? new Choice.None(Cause.POOL_FULL, error, fix)
        : new Choice.None(
            Cause.POOL_FULL,
            error,
            "Services that did not ask for this pool use it, such as "
                + unasked.stream().map(ServiceKey::toString).collect(Collectors.joining(", ")),
            "set spec.autoAssign: false on the pool and name another pool in the annotation "
                + AddressChooser.POOL_ANNOTATION
                + " of those Services, or add addresses to the pool's spec.addresses"
                + recordShortage(pools.named(pool).stream()));
  }

  /**
   * Returns a few Services that have an address of the pool, although they request neither the pool
   * nor an address.
   */
  private List<ServiceKey> findUnaskedUsers(String pool) {
    return services.stream()
        .filter(service -> Annotations.allocatedFrom(service).filter(pool::equals).isPresent())
        .filter(
            service ->
                Annotations.addressPool(service).isEmpty()
                    && Request.of(service).addresses().isEmpty())
        .map(Service::key)
        .sorted()
        .limit(MAX_NAMED)
        .toList();
  }

  /**
   * Records that the searched pools had no address for a Service, and returns a hint to append to
   * the error message, or an empty string. The hint explains why a pool can be exhausted although
   * it seems to have room: a host uses one of its addresses, or the pool has reached its limit of
   * DHCP leases.
   */
  private String recordShortage(Stream<AddressPool> searched) {
    List<AddressPool> all = searched.toList();
    all.forEach(table::recordExhausted);
    return all.stream()
        .flatMap(
            pool ->
                table
                    .describeOccupant(pool)
                    .or(() -> dynamicPools.limit(pool))
                    .or(() -> describeReservations(pool))
                    .stream())
        .findFirst()
        .map(text -> "; " + text)
        .orElse("");
  }

  private static Optional<String> describeReservations(AddressPool pool) {
    return Optional.of(pool)
        .filter(searched -> !searched.reservations().isEmpty())
        .map(
            searched ->
                "pool %s has addresses that are reserved for other Services in %s"
                    .formatted(MetalLbFormat.quoted(pool.name()), AddressPool.RESERVATIONS));
  }
}
