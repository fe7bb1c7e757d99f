package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.prefix.PrefixVote;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tracks, for the allocator, the DHCP leases and IPv6 prefixes of all pools with {@code spec.dhcp}
 * or {@code spec.ipv6Prefix}. It presents these pools to the rest of the allocator as ordinary
 * pools whose ranges change. Not thread-safe.
 */
public final class PoolTracker {
  private final Map<String, PoolLeases> leases = new TreeMap<>();
  private final Map<String, Cidr> prefixes = new HashMap<>();
  private List<String> prefixLinks = List.of();

  /**
   * True if the allocator held the Lease in the previous allocation pass. Otherwise another
   * allocator may have changed the statuses of pools and Services, and the tracker must read its
   * state from them again.
   */
  private boolean couldAllocateInLastPass;

  private final List<Problem> problems = new ArrayList<>();

  /**
   * Updates each pool's DHCP leases and IPv6 prefix from the speakers' reports. Call it before each
   * allocation pass.
   *
   * @param mayAllocate whether the allocator holds the Lease and so may write statuses. If not, no
   *     pool changes to a new prefix.
   */
  public void update(ClusterSnapshot snapshot, PoolFacts facts, boolean mayAllocate) {
    List<AddressPool> all = snapshot.configuration().map(Configuration::pools).orElse(List.of());
    boolean recover = !(couldAllocateInLastPass && mayAllocate);
    couldAllocateInLastPass = mayAllocate;
    for (AddressPool pool : retain(leases, all, IpFamily.IPV4)) {
      boolean isNew = !leases.containsKey(pool.name());
      leases
          .computeIfAbsent(pool.name(), name -> new PoolLeases(pool))
          .update(pool, PoolRanges.fixed(all), snapshot, facts, recover || isNew);
    }
    List<AddressPool> following = retain(prefixes, all, IpFamily.IPV6);
    problems.clear();
    for (AddressPool pool : following) {
      PoolNetwork.Prefix spec = pool.network().prefix().orElseThrow();
      Optional<Cidr> known =
          Optional.ofNullable(recover ? null : prefixes.get(pool.name()))
              .or(() -> recoverPrefix(pool, spec, facts));
      List<List<ObservedPrefix>> observed =
          mayAllocate ? facts.observedPrefixes(spec.link()) : List.of();
      Optional<Cidr> chosen = PrefixVote.choose(known, spec.within(), observed);
      chosen.ifPresent(prefix -> prefixes.put(pool.name(), prefix));
      chosen
          .flatMap(prefix -> PrefixVote.withoutMajority(prefix, spec.within(), observed))
          .ifPresent(newer -> problems.add(outdatedPrefix(pool, newer)));
    }
    prefixLinks =
        following.stream()
            .map(pool -> pool.network().prefix().orElseThrow().link())
            .distinct()
            .toList();
  }

  /** Returns the problems that the last call of {@link #update} has found. */
  public List<Problem> problems() {
    return List.copyOf(problems);
  }

  private static Problem outdatedPrefix(AddressPool pool, Cidr newer) {
    return Problem.error(
        ProblemCode.PREFIX_OUTDATED,
        "IPAddressPool " + pool.name(),
        "it keeps a prefix that is no longer advertised, because at most half of the speakers see the new prefix "
            + newer,
        "let the other nodes accept router advertisements");
  }

  /**
   * Returns the pools that get their addresses of this family from the network, through DHCP or an
   * IPv6 prefix. It also removes all other pools from {@code state}, whose keys are pool names.
   */
  private static List<AddressPool> retain(
      Map<String, ?> state, List<AddressPool> all, IpFamily family) {
    List<AddressPool> pools = all.stream().filter(pool -> pool.network().provides(family)).toList();
    state.keySet().retainAll(pools.stream().map(AddressPool::name).collect(Collectors.toSet()));
    return pools;
  }

  /**
   * Returns the IPv6 prefix that a pool had before this allocator took over. A prefix that the
   * pool's Services use takes precedence over the one in the pool's status, which can be outdated
   * or lost.
   */
  private static Optional<Cidr> recoverPrefix(
      AddressPool pool, PoolNetwork.Prefix spec, PoolFacts facts) {
    List<Cidr> used =
        facts.holders().apply(pool.name()).stream()
            .flatMap(service -> service.ingress().stream())
            .filter(spec::hasSuffixOf)
            .map(PoolNetwork.Prefix::of)
            .toList();
    Optional<Cidr> recorded = pool.network().state().prefix();
    return recorded.filter(used::contains).or(() -> used.stream().findFirst()).or(() -> recorded);
  }

  /**
   * Returns the snapshot with the leased addresses and the prefix-based ranges added to its pools.
   */
  public ClusterSnapshot resolve(ClusterSnapshot snapshot) {
    if (leases.isEmpty() && prefixLinks.isEmpty()) {
      return snapshot;
    }
    PendingConfiguration pending = snapshot.pending();
    return snapshot.withConfiguration(
        snapshot.configuration().map(active -> PoolRanges.resolve(active, this::state)),
        new PendingConfiguration(
            pending.successor().map(next -> PoolRanges.resolve(next, this::state)),
            pending.activatesSoon(),
            pending.invalidPools()));
  }

  private NetworkState state(String pool) {
    Optional<PoolLeases> own = Optional.ofNullable(leases.get(pool));
    return new NetworkState(
        own.flatMap(PoolLeases::subnet),
        own.map(PoolLeases::all).orElse(List.of()),
        Optional.ofNullable(prefixes.get(pool)));
  }

  /**
   * Requests DHCP leases for the Services that wait for one, and removes leases that have been
   * unused for too long. Call it after each allocation pass in which the allocator was allowed to
   * assign addresses.
   *
   * @param waiting the Services that need a lease, by the name of the pool
   * @param used supplies the addresses that Services have
   */
  public void adjustLeases(
      Map<String, Set<ServiceKey>> waiting,
      Supplier<Set<IpAddress>> used,
      Instant time,
      long nanos) {
    leases.forEach(
        (pool, own) ->
            own.adjustLeases(waiting.getOrDefault(pool, Set.of()), used.get(), time, nanos));
  }

  /**
   * Returns whether the address has a DHCP lease that has expired, so that the server may have
   * given it to another host.
   */
  public boolean isExpired(IpAddress address, Instant time) {
    return leases.keySet().stream()
        .flatMap(pool -> state(pool).leaseOf(address).stream())
        .anyMatch(lease -> lease.isExpired(time));
  }

  public PoolDemand demand() {
    return new PoolDemand(
        leases.values().stream().flatMap(own -> own.demand().stream()).toList(), prefixLinks);
  }
}
