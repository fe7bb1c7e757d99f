package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.snapshot.UsedPorts;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that the current allocation pass has given to Services so far. Addresses are only
 * added, so the search for a free one resumes where the last search ended. The cost of a pass
 * therefore depends on the number of addresses in use, not on the size of the pools. Not
 * thread-safe.
 */
final class AddressTable {

  private static final class Use {
    final Map<ServicePort, ServiceKey> ports = new HashMap<>(4);
    final TreeMap<ServiceKey, SharingKey> services = new TreeMap<>();

    /** The first Service on this address whose ports are unknown. */
    Optional<ServiceKey> withUnknownPorts = Optional.empty();

    boolean allows(SharingKey key) {
      return services.values().stream().allMatch(holder -> holder.allows(key));
    }

    Optional<Choice.None> sharingConflict(ServiceKey service, SharingKey key) {
      for (Map.Entry<ServiceKey, SharingKey> holder : services.entrySet()) {
        if (!holder.getKey().equals(service) && !holder.getValue().allows(key)) {
          return Optional.of(key.explainMismatch(holder.getKey(), holder.getValue()));
        }
      }
      return Optional.empty();
    }
  }

  /** The key of a search's state, which is kept apart for each direction. */
  private record Directed<T>(T value, Direction direction) {}

  /** The position in an address range at which the search for a free address resumes. */
  private static final class Cursor {
    final Direction direction;
    final IpAddress end;
    boolean exhausted;
    IpAddress next;

    Cursor(Directed<IpRange> range) {
      direction = range.direction();
      end = direction.end(range.value());
      next = direction.start(range.value());
    }

    void advance() {
      if (next.equals(end)) {
        exhausted = true;
      } else {
        next = direction.after(next);
      }
    }
  }

  private final Map<IpAddress, Use> uses = new HashMap<>();
  private final Map<Directed<SharingKey>, SharedAddresses> sharedAddresses = new HashMap<>();
  private final Map<Directed<IpRange>, Cursor> cursors = new HashMap<>();
  private final Map<IpAddress, Occupant> quarantined;

  /**
   * For each pool, the cached text that names a host on the network that uses one of the pool's
   * addresses. Thousands of Services that wait for a full pool may need the same text.
   */
  private final Map<AddressPool, Optional<String>> occupantMessages = new IdentityHashMap<>();

  /**
   * The free addresses that used to belong to Services which now wait for an address. Other
   * Services get them only if the pool has no other free address.
   */
  private final NavigableSet<IpAddress> formerlyUsed = new TreeSet<>();

  /**
   * The nodes' own IP addresses. Where they may be allocated at all, as in a single-node cluster,
   * they are given out last, even after {@link #formerlyUsed}.
   */
  private final NavigableSet<IpAddress> ofNodes = new TreeSet<>();

  /**
   * The possible network and broadcast addresses that a search has passed over. They are given out
   * after {@link #formerlyUsed}, which MetalLB would have given out first.
   */
  private final NavigableSet<IpAddress> possibleEdges = new TreeSet<>();

  private final Set<IpAddress> awaited = new HashSet<>();
  private final Set<AddressPool> exhausted = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The addresses of the Services that a small pass leaves out, each with its Service. */
  private final Map<IpAddress, ServiceKey> settled;

  private final Set<ServiceKey> disturbed = new HashSet<>();
  private final ServiceClaims claims;
  private boolean hasSearched;

  AddressTable(
      Map<IpAddress, Occupant> quarantined,
      Map<IpAddress, ServiceKey> settled,
      ServiceClaims claims) {
    this.claims = claims;
    this.settled = settled;
    this.quarantined = quarantined;
  }

  /**
   * Sets the addresses that are allocated only if their pool has no other: the {@code former}
   * addresses of Services that wait for one, and the nodes' {@code own} addresses. Call this method
   * before any address is reserved.
   */
  void keepForLast(Collection<IpAddress> former, Collection<IpAddress> own) {
    formerlyUsed.addAll(former);
    ofNodes.addAll(own);
    own.forEach(formerlyUsed::remove);
    formerlyUsed.removeIf(settled::containsKey);
    ofNodes.removeIf(settled::containsKey);
  }

  /**
   * Returns the Services that were left out although a decision depended on one of their addresses.
   * If there are any, the pass is void and must be repeated with them.
   */
  Set<ServiceKey> disturbed() {
    return disturbed;
  }

  private @Nullable Use useOf(IpAddress address) {
    disturb(address);
    return uses.get(address);
  }

  /** Lets other Services get an address that is free but claimed only if its pool has no other. */
  void keepForLast(IpAddress address) {
    if (!uses.containsKey(address) && !settled.containsKey(address) && !ofNodes.contains(address)) {
      formerlyUsed.add(address);
    }
  }

  ServiceClaims claims() {
    return claims;
  }

  private void disturb(IpAddress address) {
    Optional.ofNullable(settled.get(address)).ifPresent(disturbed::add);
  }

  boolean isUsed(IpAddress address) {
    return useOf(address) != null;
  }

  /**
   * Returns the node or other host on the network that uses {@code address}, if there is one. Such
   * an address is not allocated.
   */
  Optional<Occupant> occupant(IpAddress address) {
    return Optional.ofNullable(quarantined.get(address));
  }

  /**
   * Returns a message such as {@code "10.0.0.1" is in use by node "n2"}, or empty if no host on the
   * network uses the address.
   */
  Optional<String> describeOccupant(IpAddress address) {
    return occupant(address)
        .map(occupant -> MetalLbFormat.quoted(address) + " is in use by " + occupant);
  }

  /**
   * Returns a message that names the pool's lowest address that a host on the network uses, and
   * that host. Returns empty if there is no such address.
   */
  Optional<String> describeOccupant(AddressPool pool) {
    return occupantMessages.computeIfAbsent(
        pool,
        searched ->
            quarantined.keySet().stream()
                .filter(searched::contains)
                .min(Comparator.naturalOrder())
                .flatMap(
                    address -> describeOccupant(address).map(text -> text + probingHint(address))));
  }

  /**
   * Returns text to append to an error message, which tells the user that Herald keeps probing the
   * address until the host that uses it is gone. Returns an empty string if that host is a node.
   */
  private String probingHint(IpAddress address) {
    return occupant(address).flatMap(Occupant::node).isPresent() ? "" : "; " + Occupant.PROBING;
  }

  /** Records that a Service cannot have this address because a host uses it. */
  void recordAwaited(IpAddress address) {
    awaited.add(address);
  }

  void recordExhausted(AddressPool pool) {
    exhausted.add(pool);
  }

  /** Returns the addresses that Services wait for, and that hosts other than nodes use. */
  Set<IpAddress> awaitedAddresses() {
    return quarantined.entrySet().stream()
        .filter(entry -> entry.getValue().node().isEmpty())
        .map(Map.Entry::getKey)
        .filter(
            address ->
                awaited.contains(address)
                    || exhausted.stream().anyMatch(pool -> pool.contains(address)))
        .collect(Collectors.toSet());
  }

  Set<ServiceKey> users(IpAddress address) {
    Use use = useOf(address);
    return use == null ? Set.of() : use.services.keySet();
  }

  /**
   * Returns why the Service cannot share {@code address} with the Services that already use it:
   * their sharing keys differ, or a port is taken. Returns empty if there is no conflict.
   */
  Optional<Choice.None> conflict(
      IpAddress address, ServiceKey service, SharingKey key, UsedPorts ports) {
    Use use = useOf(address);
    if (use == null) {
      return Optional.empty();
    }
    Optional<Choice.None> mismatch = use.sharingConflict(service, key);
    if (mismatch.isPresent()) {
      String others =
          use.services.keySet().stream().map(ServiceKey::toString).collect(Collectors.joining(","));
      return Optional.of(
          new Choice.None(
              Unassigned.Cause.NOT_SHARED,
              "can't change sharing key for %s, address also in use by %s"
                  .formatted(MetalLbFormat.quoted(service), others),
              mismatch.get().error(),
              mismatch.get().fix() + ", or ask for another address than " + address));
    }
    return ports.known().stream()
        .filter(port -> !service.equals(use.ports.getOrDefault(port, service)))
        .findFirst()
        .map(
            port ->
                new Choice.None(
                    Unassigned.Cause.PORT_IN_USE,
                    "port " + port + " is already in use on " + MetalLbFormat.quoted(address),
                    "by " + use.ports.get(port),
                    "change the port in spec.ports of one of the two Services, or ask for another address"));
  }

  /**
   * Returns a refusal if {@code address} is in use, and either the new Service or one that uses the
   * address has more ports than Herald reads. A port conflict cannot be ruled out then.
   */
  Optional<Choice.None> unknownPorts(IpAddress address, UsedPorts ports) {
    Use use = useOf(address);
    if (use == null || (ports.complete() && use.withUnknownPorts.isEmpty())) {
      return Optional.empty();
    }
    String whose =
        ports.complete() ? use.withUnknownPorts.orElseThrow().toString() : "this Service";
    return Optional.of(
        new Choice.None(
            Unassigned.Cause.PORT_IN_USE,
            "%s cannot be shared".formatted(MetalLbFormat.quoted(address)),
            "%s has more than %d ports, too many to compare, or its namespace is over budget"
                .formatted(whose, ServicePort.MAX_PORTS),
            "list fewer ports in its spec.ports, delete objects in its namespace, or ask for another address"));
  }

  /** Records that the Service uses the address and these ports, without checking for conflicts. */
  void reserve(IpAddress address, ServiceKey service, SharingKey key, UsedPorts ports) {
    disturb(address);
    Use use = uses.computeIfAbsent(address, unused -> new Use());
    use.services.put(service, key);
    formerlyUsed.remove(address);
    possibleEdges.remove(address);
    ofNodes.remove(address);
    ports.known().forEach(port -> use.ports.putIfAbsent(port, service));
    if (!ports.complete() && use.withUnknownPorts.isEmpty()) {
      use.withUnknownPorts = Optional.of(service);
    }
    if (key.isShareable()) {
      for (Direction direction : Direction.values()) {
        sharedAddresses
            .computeIfAbsent(
                new Directed<>(key, direction), unused -> new SharedAddresses(direction))
            .add(address);
      }
    }
  }

  /**
   * Returns the pool's first address in this direction that is free, or that a Service with this
   * sharing key and these ports can share with others.
   */
  Optional<IpAddress> firstFor(
      AddressPool pool, IpFamily family, Direction direction, SharingKey key, UsedPorts ports) {
    beginSearching();
    return direction.arrange(pool.ranges()).stream()
        .filter(range -> range.family() == family)
        .flatMap(
            range -> {
              Optional<IpAddress> free = firstFree(pool, range, direction);
              return firstShared(pool, range, direction, free, key, ports).or(() -> free).stream();
            })
        .findFirst()
        .or(
            () ->
                direction == Direction.UP
                    ? lastResort(pool, family)
                    : firstFor(pool, family, Direction.UP, key, ports));
  }

  /** Returns whether the pool has a free address that is not kept for last. */
  boolean hasUnclaimed(AddressPool pool, IpFamily family) {
    beginSearching();
    return pool.ranges().stream()
        .anyMatch(
            range -> range.family() == family && firstFree(pool, range, Direction.UP).isPresent());
  }

  /**
   * Adds the remembered addresses only when they are needed, because most passes search for no
   * address.
   */
  private void beginSearching() {
    if (!hasSearched) {
      hasSearched = true;
      claims.allRemembered().forEach(this::keepForLast);
    }
  }

  private Optional<IpAddress> lastResort(AddressPool pool, IpFamily family) {
    return first(formerlyUsed, pool, family, (address, range) -> !putOffIfEdge(address, range))
        .or(() -> first(possibleEdges, pool, family, (address, range) -> true))
        .or(() -> first(ofNodes, pool, family, (address, range) -> true));
  }

  private Optional<IpAddress> first(
      NavigableSet<IpAddress> addresses,
      AddressPool pool,
      IpFamily family,
      BiPredicate<IpAddress, IpRange> accepts) {
    for (IpRange range : pool.ranges()) {
      if (range.family() == family) {
        for (IpAddress address : addresses.subSet(range.first(), true, range.last(), true)) {
          if (!isBarred(pool, address) && accepts.test(address, range)) {
            return Optional.of(address);
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<IpAddress> firstFree(AddressPool pool, IpRange range, Direction direction) {
    Cursor cursor = cursors.computeIfAbsent(new Directed<>(range, direction), Cursor::new);
    while (!cursor.exhausted
        && (settled.containsKey(cursor.next)
            || uses.containsKey(cursor.next)
            || isBarred(pool, cursor.next)
            || formerlyUsed.contains(cursor.next)
            || ofNodes.contains(cursor.next)
            || putsOffEdge(pool, range, cursor))) {
      cursor.advance();
    }
    return cursor.exhausted ? Optional.empty() : Optional.of(cursor.next);
  }

  /**
   * Passes over the cursor's address if it may be a network or broadcast address, and the search
   * could have reached it only because of the addresses that Services had before.
   */
  private boolean putsOffEdge(AddressPool pool, IpRange range, Cursor cursor) {
    if (cursor.direction == Direction.DOWN) {
      return claims.edges().mayBeEdge(cursor.next, range);
    }
    return pool.ranges().stream()
            .anyMatch(each -> !formerlyUsed.subSet(each.first(), true, each.last(), true).isEmpty())
        && putOffIfEdge(cursor.next, range);
  }

  private boolean putOffIfEdge(IpAddress address, IpRange range) {
    boolean mayBeEdge = claims.edges().mayBeEdge(address, range);
    if (mayBeEdge) {
      possibleEdges.add(address);
    }
    return mayBeEdge;
  }

  /**
   * Returns the first address of {@code range} that is in use and that a Service with this sharing
   * key and these ports can share. Addresses beyond the first {@code free} one are not considered.
   */
  private Optional<IpAddress> firstShared(
      AddressPool pool,
      IpRange range,
      Direction direction,
      Optional<IpAddress> free,
      SharingKey key,
      UsedPorts ports) {
    SharedAddresses candidates = sharedAddresses.get(new Directed<>(key, direction));
    return candidates == null
        ? Optional.empty()
        : candidates.first(
            range,
            free.orElse(direction.end(range)),
            ports,
            address -> !isBarred(pool, address) && fits(address, key, ports));
  }

  private boolean fits(IpAddress address, SharingKey key, UsedPorts ports) {
    Use use = useOf(address);
    return use == null
        || (use.allows(key)
            && Collections.disjoint(use.ports.keySet(), ports.known())
            && unknownPorts(address, ports).isEmpty());
  }

  private boolean isBarred(AddressPool pool, IpAddress address) {
    return quarantined.containsKey(address)
        || claims.reservedFor(address).isPresent()
        || (pool.avoidBuggyIps() && AddressPool.isBuggy(address));
  }

  /**
   * Returns whether a Service that does not have this address of the pool yet could be given it.
   */
  boolean isAvailable(
      IpAddress address, AddressPool pool, ServiceKey service, SharingKey key, UsedPorts ports) {
    return pool.contains(address)
        && !quarantined.containsKey(address)
        && claims.reservedFor(address).orElse(service).equals(service)
        && !users(address).contains(service)
        && fits(address, key, ports);
  }

  /**
   * Returns whether an address of the pool is available to a Service with its current sharing key
   * and ports.
   */
  boolean isAvailable(IpAddress address, AddressPool pool, Service service) {
    return isAvailable(address, pool, service.key(), SharingKey.of(service), service.usedPorts());
  }
}
