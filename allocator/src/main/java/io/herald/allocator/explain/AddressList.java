package io.herald.allocator.explain;

import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.explain.AddressesAnswer.Entry;
import io.herald.model.api.AddressClaim;
import io.herald.model.api.Move;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.PoolsByAddress;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives from the allocator's last decision which addresses are used, kept and free. The work
 * depends on the number of Services, and not on the size of the pools.
 */
public final class AddressList {
  private final DecisionPass pass;
  private final List<AddressPool> pools;
  private final PoolsByAddress poolsByAddress;
  private final Map<IpAddress, Set<ServiceKey>> users = new HashMap<>();
  private final Map<IpAddress, Set<ServiceKey>> claimants = new HashMap<>();
  private final NavigableSet<IpAddress> taken = new TreeSet<>();

  public AddressList(DecisionPass pass) {
    this.pass = pass;
    pools = pass.snapshot().configuration().map(Configuration::pools).orElse(List.of());
    poolsByAddress = new PoolsByAddress(pools);
    pass.allocation().announced().forEach((key, addresses) -> add(users, key, addresses));
    pass.allocationSettings()
        .claims()
        .forEach((key, claim) -> add(claimants, key, claim.addresses()));
    taken.addAll(users.keySet());
    taken.addAll(claimants.keySet());
    taken.addAll(pass.allocationSettings().quarantined().keySet());
    pools.forEach(pool -> taken.addAll(pool.reservations().keySet()));
  }

  private static void add(
      Map<IpAddress, Set<ServiceKey>> index, ServiceKey key, List<IpAddress> addresses) {
    addresses.forEach(address -> index.computeIfAbsent(address, none -> new TreeSet<>()).add(key));
  }

  /**
   * Returns all addresses and free ranges.
   *
   * @param moves gives the last moves of an address, the newest first
   */
  public AddressesAnswer answer(Function<IpAddress, List<Move>> moves) {
    Set<IpAddress> routed = new HashSet<>();
    pass.routing().addresses().forEach(route -> routed.add(route.address()));
    return new AddressesAnswer(
        true,
        taken.stream()
            .map(address -> entry(address, routed.contains(address), moves.apply(address)))
            .toList(),
        pools.stream().map(this::pool).toList());
  }

  private Entry entry(IpAddress address, boolean routed, List<Move> moves) {
    Optional<AddressPool> pool = poolsByAddress.covering(address);
    String reservedFor = pool.map(found -> found.reservations().get(address)).orElse("");
    String planned =
        pass.placement()
            .plan()
            .assignment(address)
            .flatMap(Assignment::owner)
            .map(Candidate::node)
            .orElse("");
    var occupant = pass.allocationSettings().quarantined().get(address);
    String state;
    Collection<?> services = List.of();
    String since = "";
    String until = "";
    String note = reservedFor.isEmpty() ? "" : "reserved for " + reservedFor;
    if (users.containsKey(address)) {
      state = Entry.USED;
      services = users.get(address);
      if (!moves.isEmpty() && moves.get(0).to().equals(planned)) {
        since = time(moves.get(0).at());
      }
    } else if (occupant != null) {
      state = Entry.OCCUPIED;
      note = "used by " + occupant + (note.isEmpty() ? "" : "; " + note);
    } else if (!reservedFor.isEmpty()) {
      state = Entry.RESERVED;
      services = List.of(reservedFor);
      note = "";
    } else {
      Set<ServiceKey> keys = claimants.getOrDefault(address, Set.of());
      AddressClaim claim =
          keys.stream()
              .flatMap(key -> Stream.ofNullable(pass.allocationSettings().claims().get(key)))
              .max((one, other) -> one.expires().compareTo(other.expires()))
              .orElseThrow();
      state = Entry.REMEMBERED;
      services = keys;
      since = time(claim.since());
      until = time(claim.expires());
      note =
          (claim.kind() == AddressClaim.Kind.DELETED ? "Service deleted" : "pool changed")
              + "; kept until "
              + until;
    }
    return new Entry(
        address.toString(),
        pool.map(AddressPool::name).orElse(""),
        state,
        Records.texts(services),
        planned,
        routed,
        services(users.getOrDefault(address, Set.of())).anyMatch(Annotations::wantsSpreading),
        since,
        reservedFor,
        until,
        note);
  }

  static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private AddressesAnswer.Pool pool(AddressPool pool) {
    if (pool.network().dhcp().isPresent()) {
      int leases = pool.network().freeLeases();
      return new AddressesAnswer.Pool(
          pool.name(), List.of(), leases, leases + " more may be leased by DHCP");
    }
    String note = pool.avoidBuggyIps() ? "without addresses that end in .0 or .255" : "";
    return new AddressesAnswer.Pool(pool.name(), free(pool), 0, note);
  }

  public List<AddressPool> pools() {
    return pools;
  }

  /**
   * Returns the ranges and single addresses of a pool that are neither used nor kept. A DHCP pool
   * has none, because the server chooses its addresses.
   */
  public List<String> free(AddressPool pool) {
    return pool.network().dhcp().isPresent()
        ? List.of()
        : pool.ranges().stream()
            .sorted()
            .flatMap(range -> gaps(range).stream())
            .flatMap(gap -> trimmed(gap, pool).stream())
            .map(gap -> gap.first().equals(gap.last()) ? gap.first().toString() : gap.toString())
            .toList();
  }

  private List<IpRange> gaps(IpRange range) {
    List<IpRange> gaps = new ArrayList<>();
    IpAddress from = range.first();
    for (IpAddress address : taken.subSet(range.first(), true, range.last(), true)) {
      if (!address.equals(from)) {
        gaps.add(new IpRange(from, address.previous()));
      }
      if (address.equals(range.last())) {
        return gaps;
      }
      from = address.next();
    }
    gaps.add(new IpRange(from, range.last()));
    return gaps;
  }

  /**
   * Removes the addresses that {@code avoidBuggyIPs} excludes from both ends of a range. Those
   * inside it stay, because a large range would otherwise fall into thousands of parts.
   */
  private static Optional<IpRange> trimmed(IpRange range, AddressPool pool) {
    IpAddress first = range.first();
    IpAddress last = range.last();
    while (pool.avoidBuggyIps() && AddressPool.isBuggy(first)) {
      if (first.equals(last)) {
        return Optional.empty();
      }
      first = first.next();
    }
    while (pool.avoidBuggyIps() && AddressPool.isBuggy(last)) {
      last = last.previous();
    }
    return Optional.of(new IpRange(first, last));
  }

  /**
   * Returns whether a pool is full on purpose: each of its addresses is reserved or was requested
   * by its Service, and no Service waits for one. Naming a pool of one address requests that
   * address.
   */
  public boolean isDedicated(AddressPool pool) {
    return !pool.ranges().isEmpty()
        && pool.network().dhcp().isEmpty()
        && free(pool).isEmpty()
        && pool.ranges().stream()
            .flatMap(range -> taken.subSet(range.first(), true, range.last(), true).stream())
            .allMatch(
                address ->
                    pool.reservations().containsKey(address)
                        || services(users.getOrDefault(address, Set.of()))
                            .anyMatch(service -> requests(service, address, pool)))
        && pass.allocation().unassigned().entrySet().stream()
            .noneMatch(
                waiting ->
                    services(Set.of(waiting.getKey()))
                        .anyMatch(service -> waitsFor(service, waiting.getValue(), pool)));
  }

  private static boolean requests(Service service, IpAddress address, AddressPool pool) {
    return requested(service).contains(address)
        || (Annotations.addressPool(service).equals(Optional.of(pool.name()))
            && pool.ranges().stream()
                .filter(range -> range.family() == address.family())
                .map(IpRange::size)
                .toList()
                .equals(List.of(BigInteger.ONE)));
  }

  private static boolean waitsFor(Service service, Unassigned why, AddressPool pool) {
    Set<IpAddress> requested = requested(service);
    return requested.isEmpty()
        ? Annotations.addressPool(service)
            .map(pool.name()::equals)
            .orElse(pool.autoAssign() && why.cause() == Unassigned.Cause.POOL_FULL)
        : requested.stream().anyMatch(pool::contains);
  }

  private static Set<IpAddress> requested(Service service) {
    return Stream.concat(
            Annotations.loadBalancerIps(service).stream(), service.loadBalancerIp().stream())
        .flatMap(text -> Stream.of(text.split(",", -1)))
        .flatMap(text -> IpAddress.tryParse(text.strip()).stream())
        .collect(Collectors.toSet());
  }

  private Stream<Service> services(Set<ServiceKey> keys) {
    return keys.stream().flatMap(key -> Stream.ofNullable(pass.snapshot().services().get(key)));
  }
}
