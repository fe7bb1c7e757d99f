package io.herald.allocator.allocation;

import io.herald.allocator.allocation.Unassigned.Cause;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds addresses for a Service that needs some, and checks whether the pools and the other
 * Services still allow the addresses that a Service has. The caller reserves the result in the
 * {@link AddressTable}.
 */
final class AddressChooser {

  static final String WHERE_REQUESTED =
      "spec.loadBalancerIP or " + ServiceAnnotation.LOAD_BALANCER_IPS.key();

  static final String POOL_ANNOTATION = ServiceAnnotation.ADDRESS_POOL.key();

  private final PoolIndex pools;
  private final PendingPools pendingPools;
  private final AddressTable table;
  private final DynamicPoolRules dynamicPools;
  private final Set<String> namespacesOverBudget;
  private final FormerAddresses former;
  private final Shortages shortages;

  AddressChooser(
      PoolIndex pools,
      ClusterSnapshot snapshot,
      AddressTable table,
      Map<ServiceKey, AllocatedAddresses> previousAllocations,
      Optional<String> namespace) {
    this.pools = pools;
    pendingPools = new PendingPools(snapshot);
    this.table = table;
    dynamicPools = new DynamicPoolRules(table, snapshot);
    namespacesOverBudget = snapshot.overBudget().keySet();
    former = new FormerAddresses(pools, pendingPools, table, previousAllocations);
    shortages =
        new Shortages(
            pools,
            table,
            dynamicPools,
            snapshot.services().values(),
            namespace.map(name -> "the namespace " + name).orElse("Herald's namespace"));
  }

  FormerAddresses former() {
    return former;
  }

  /** Returns the Services that wait for a DHCP lease, by the name of the pool. */
  Map<String, Set<ServiceKey>> waitingForLeases() {
    return dynamicPools.waiting();
  }

  /**
   * Returns a refusal if {@code address} is unused, but its DHCP lease was obtained for another
   * Service. Returns empty otherwise.
   */
  Optional<Choice.None> refusalIfLeased(Service service, IpAddress address) {
    return pools
        .covering(address)
        .flatMap(pool -> dynamicPools.refusalIfLeased(pool, service, address));
  }

  /**
   * Finds addresses for a Service that has none. If there are none to be had and a new
   * configuration is about to become active, returns {@link Choice.Later} instead of a failure.
   *
   * @param stack the IP families of the Service's cluster IPs
   */
  Choice choose(Service service, Request request, IpStack stack) {
    if (isOverBudget(service)) {
      return overBudget(service);
    }
    Choice choice = chooseInActivePools(service, request, stack);
    if (!(choice instanceof Choice.None none)) {
      return choice;
    }
    return pendingPools.willActivateSoon()
        ? new Choice.Later()
        : pendingPools.explain(none, request);
  }

  /**
   * Returns whether the Service gets no new address because the objects in its namespace need more
   * memory than Herald allows. Herald then reads the Service only in part, so its requests are
   * unknown. That can last for a moment after the namespace is within the limit again.
   */
  private boolean isOverBudget(Service service) {
    return service.omissions().overBudget()
        || namespacesOverBudget.contains(service.key().namespace());
  }

  private static Choice.None overBudget(Service service) {
    return new Choice.None(
        Cause.IMPOSSIBLE_REQUEST,
        "namespace %s is over budget".formatted(MetalLbFormat.quoted(service.key().namespace())),
        "its objects need too much of Herald's memory",
        "delete Services or EndpointSlices in that namespace (see docs/security.md)");
  }

  private Choice chooseInActivePools(Service service, Request request, IpStack stack) {
    if (!request.addresses().isEmpty()) {
      return chooseSpecific(service, request, stack);
    }
    if (request.pool().isPresent()) {
      return chooseFrom(request.pool().get(), service, request, stack);
    }
    return search(service, request, () -> former.candidatePools(service), stack)
        .orElseGet(() -> shortages.ofAllPools(service, stack));
  }

  /** Returns a refusal if the address is reserved for another Service. */
  Optional<Choice.None> refusalIfReserved(Service service, IpAddress address) {
    return table
        .claims()
        .reservedFor(address)
        .filter(named -> !named.equals(service.key()))
        .map(
            named ->
                new Choice.None(
                    Cause.RESERVED,
                    "%s is reserved for %s".formatted(MetalLbFormat.quoted(address), named),
                    "ask for another address, or have an administrator remove it from the pool's annotation "
                        + AddressPool.RESERVATIONS));
  }

  static boolean hasFamilies(AddressPool pool, IpStack stack) {
    return switch (stack) {
      case IPV4 -> pool.has(IpFamily.IPV4);
      case IPV6 -> pool.has(IpFamily.IPV6);
      case DUAL -> pool.has(IpFamily.IPV4) && pool.has(IpFamily.IPV6);
    };
  }

  /**
   * Checks whether a Service may keep these addresses: they must be in one pool that allows the
   * Service, and must not conflict with another Service or with a host that is not a node.
   */
  Choice checkAddresses(Service service, List<IpAddress> addresses) {
    return checkAddresses(service, addresses, true);
  }

  private Choice checkAddresses(Service service, List<IpAddress> addresses, boolean alreadyHas) {
    Optional<AddressPool> pool = pools.owning(addresses);
    if (pool.isEmpty()) {
      return new Choice.None(
          Cause.OUTSIDE_POOLS,
          MetalLbFormat.quoted(addresses) + " is not allowed in config",
          "add it to a pool, or ask for an address of a pool in " + WHERE_REQUESTED);
    }
    if (!pools.allows(pool.get(), service)) {
      return incompatible(pool.get());
    }
    SharingKey key = SharingKey.of(service);
    return addresses.stream()
        .flatMap(address -> refusal(service, address, key, alreadyHas).stream())
        .findFirst()
        .<Choice>map(none -> none)
        .orElseGet(() -> new Choice.Found(addresses, pool.get().name()));
  }

  /** Finds one more address in the pool of the Service's other addresses. */
  Choice chooseAdditional(Service service, Request request, IpFamily family, String pool) {
    if (isOverBudget(service)) {
      return overBudget(service);
    }
    return search(service, request, pools.named(pool)::stream, IpStack.of(family))
        .orElseGet(() -> shortages.exhausted(pool, IpStack.of(family), false));
  }

  private Optional<Choice.None> refusal(
      Service service, IpAddress address, SharingKey key, boolean alreadyHas) {
    return refusalIfOccupied(address, alreadyHas)
        .or(() -> alreadyHas ? Optional.empty() : refusalIfReserved(service, address))
        .or(() -> table.conflict(address, service.key(), key, service.usedPorts()))
        .or(() -> alreadyHas ? Optional.empty() : table.unknownPorts(address, service.usedPorts()))
        .or(() -> alreadyHas ? Optional.empty() : refusalIfLeased(service, address));
  }

  /**
   * Returns a refusal if a node or another host on the network uses the address, and records that a
   * Service waits for that address.
   *
   * @param alreadyHas whether the Service already has the address. If so, a node that uses the
   *     address is no reason to refuse it
   */
  private Optional<Choice.None> refusalIfOccupied(IpAddress address, boolean alreadyHas) {
    Optional<Occupant> occupant =
        table.occupant(address).filter(host -> !(alreadyHas && host.node().isPresent()));
    if (occupant.isEmpty()) {
      return Optional.empty();
    }
    table.recordAwaited(address);
    String error = table.describeOccupant(address).orElseThrow();
    String otherAddress = "ask for another address in " + WHERE_REQUESTED;
    return Optional.of(
        occupant.get().node().isPresent()
            ? new Choice.None(
                Cause.OCCUPIED, error, otherAddress + ", and take this one out of the pool")
            : new Choice.None(
                Cause.OCCUPIED,
                error,
                Occupant.PROBING,
                "remove the address from that host, or " + otherAddress));
  }

  /**
   * Returns whether the Service could keep these addresses of {@code pool} if conflicts with other
   * Services were ignored.
   */
  boolean mayKeepAlone(Service service, List<IpAddress> addresses, String pool) {
    return pools
            .owning(addresses)
            .filter(owner -> owner.name().equals(pool) && pools.allows(owner, service))
            .isPresent()
        && addresses.stream().allMatch(address -> refusalIfOccupied(address, true).isEmpty());
  }

  private Choice chooseSpecific(Service service, Request request, IpStack stack) {
    List<IpAddress> wanted = request.addresses();
    String requested = "requested loadBalancer IP(s) " + MetalLbFormat.quoted(wanted);
    if (!IpStack.of(wanted).equals(Optional.of(stack))
        && !pools.isIndependentIpv6(wanted, service, request.pool())) {
      return new Choice.None(
          Cause.WRONG_FAMILY,
          requested + " does not match the ipFamily of the service",
          "ask for one address of each of spec.ipFamilies in " + WHERE_REQUESTED);
    }
    // Wait if the Service requests only an IPv6 suffix, such as ::1000, from a pool that has no
    // prefix yet. If the pool had one, the suffix would already have been completed to an address.
    Optional<AddressPool> withoutPrefix =
        wanted.stream()
            .flatMap(address -> pools.ofSuffix(address, service, request.pool()).stream())
            .findFirst();
    if (withoutPrefix.isPresent()) {
      return DynamicPoolRules.awaitPrefix(withoutPrefix.get());
    }
    Choice choice = checkAddresses(service, wanted, false);
    if (choice instanceof Choice.Found found
        && request.pool().isPresent()
        && !request.pool().get().equals(found.pool())) {
      return new Choice.None(
          Cause.OUTSIDE_POOLS,
          requested + " is not compatible with requested address pool " + request.pool().get(),
          "ask for an address of that pool, or remove the annotation " + POOL_ANNOTATION);
    }
    if (choice instanceof Choice.Found && !pendingPools.allows(service, wanted, request.pool())) {
      return new Choice.None(
          Cause.OUTSIDE_POOLS,
          MetalLbFormat.quoted(wanted) + " is not allowed in config",
          "ask for an address of a pool in " + WHERE_REQUESTED);
    }
    return choice;
  }

  private Choice chooseFrom(String name, Service service, Request request, IpStack stack) {
    Optional<AddressPool> pool = pools.named(name);
    if (pool.isEmpty()) {
      return shortages.unknownPool(name);
    }
    if (!pools.allows(pool.get(), service)) {
      return incompatible(pool.get());
    }
    return search(service, request, pool::stream, stack)
        .orElseGet(() -> shortages.exhausted(name, stack, true));
  }

  /**
   * Searches the candidate pools in order for addresses for the Service. If a pool has no address
   * but expects one from a DHCP lease or an IPv6 prefix, the Service waits for that pool instead of
   * using the next one. A Service with {@code PreferDualStack} does not wait if the pool has an
   * address of one IP family: it takes that address, and gets the other family later.
   */
  private Optional<Choice> search(
      Service service, Request request, Supplier<Stream<AddressPool>> candidates, IpStack stack) {
    List<IpStack> acceptable = acceptableStacks(service, stack);
    for (IpStack wanted : acceptable) {
      List<IpStack> meanwhile = wanted == IpStack.DUAL ? acceptable : List.of();
      Optional<Choice> choice =
          candidates
              .get()
              .<Choice>flatMap(
                  pool -> findOrAwait(service, request, pool, wanted, meanwhile).stream())
              .findFirst();
      if (choice.isPresent()) {
        return choice;
      }
    }
    return Optional.empty();
  }

  private Optional<? extends Choice> findOrAwait(
      Service service, Request request, AddressPool pool, IpStack wanted, List<IpStack> meanwhile) {
    Optional<Choice.Found> found = find(service, request, pool, wanted);
    Optional<Choice.None> wait =
        found.isPresent() ? Optional.empty() : await(service, pool, wanted);
    if (wait.isEmpty()) {
      return found;
    }
    Optional<Choice.Found> partial =
        meanwhile.stream()
            .flatMap(stack -> find(service, request, pool, stack).stream())
            .findFirst();
    return partial.isPresent() ? partial : wait;
  }

  /**
   * Registers the Service as waiting if every address that the pool lacks for it can still come
   * from a DHCP lease or an IPv6 prefix. Returns the reason for waiting, or empty if the Service
   * should not wait for this pool.
   */
  Optional<Choice.None> await(Service service, AddressPool pool, IpStack stack) {
    if (!pool.network().isUsed() || !pendingPools.mayGrow(pool)) {
      return Optional.empty();
    }
    List<IpFamily> missing =
        Stream.of(IpFamily.values())
            .filter(family -> stack == IpStack.DUAL || stack == IpStack.of(family))
            .filter(family -> find(service, pool, family).isEmpty())
            .toList();
    return missing.stream().allMatch(family -> dynamicPools.isExpected(pool, service, family))
        ? missing.stream().findFirst().map(family -> dynamicPools.await(pool, service, family))
        : Optional.empty();
  }

  /**
   * Returns the combinations of IP families that the Service accepts, the best first. A dual-stack
   * Service with {@code PreferDualStack} accepts both families, then its first family, then the
   * other one. Any other Service accepts only {@code stack}.
   */
  static List<IpStack> acceptableStacks(Service service, IpStack stack) {
    if (stack != IpStack.DUAL || service.ipFamilyPolicy() != IpFamilyPolicy.PREFER_DUAL_STACK) {
      return List.of(stack);
    }
    IpFamily preferred =
        service.ipFamilies().isEmpty() ? IpFamily.IPV4 : service.ipFamilies().get(0);
    return List.of(IpStack.DUAL, IpStack.of(preferred), IpStack.of(preferred.other()));
  }

  private Optional<Choice.Found> find(
      Service service, Request request, AddressPool pool, IpStack stack) {
    return pendingPools.remainingParts(pool, service, request.pool()).stream()
        .flatMap(part -> find(service, part, stack).stream())
        .findFirst();
  }

  /** Finds addresses in {@code pool}, without checking that the pool allows this Service. */
  Optional<Choice.Found> find(Service service, AddressPool pool, IpStack stack) {
    return switch (stack) {
      case IPV4 -> find(service, pool, IpFamily.IPV4).map(address -> found(pool, address));
      case IPV6 -> find(service, pool, IpFamily.IPV6).map(address -> found(pool, address));
      case DUAL ->
          find(service, pool, IpFamily.IPV4)
              .flatMap(
                  v4 ->
                      find(service, pool, IpFamily.IPV6)
                          .map(v6 -> new Choice.Found(List.of(v4, v6), pool.name())));
    };
  }

  private static Choice.Found found(AddressPool pool, IpAddress address) {
    return new Choice.Found(List.of(address), pool.name());
  }

  /**
   * Finds an address of the pool, and prefers one that the Service had before. If that is taken,
   * the search starts at the pool's end. In a restore, the first free addresses probably belong to
   * Services that are still to come, and each of those would displace the next. A DHCP pool is
   * searched as usual, because no other Service can get this Service's leases.
   */
  private Optional<IpAddress> find(Service service, AddressPool pool, IpFamily family) {
    boolean leased = family == IpFamily.IPV4 && pool.network().provides(family);
    AddressPool usable = leased ? dynamicPools.usablePart(pool, service) : pool;
    boolean displaced =
        !leased && former.taken(service).stream().anyMatch(address -> address.family() == family);
    Direction direction = displaced ? Direction.DOWN : Direction.UP;
    return table.claims().preferred(service).stream()
        .filter(
            address -> address.family() == family && table.isAvailable(address, usable, service))
        .findFirst()
        .or(
            () ->
                table.firstFor(
                    usable, family, direction, SharingKey.of(service), service.usedPorts()));
  }

  private static Choice.None incompatible(AddressPool pool) {
    return new Choice.None(
        Cause.POOL_NOT_FOR_SERVICE,
        "pool " + pool.name() + " not compatible for ip assignment",
        "its spec.serviceAllocation does not allow this Service's namespace or labels",
        "let spec.serviceAllocation of that pool allow this Service, or ask for another pool or address");
  }
}
