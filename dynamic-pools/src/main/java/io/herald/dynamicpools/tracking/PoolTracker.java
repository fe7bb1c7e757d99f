package io.herald.dynamicpools.tracking;

import io.herald.dynamicpools.prefix.PrefixVote;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The allocator's view of all pools that follow the network. It presents them as ordinary pools
 * whose ranges change. Not thread-safe.
 */
public final class PoolTracker {
  private final Map<String, PoolLeases> leases = new TreeMap<>();
  private final Map<String, Cidr> prefixes = new HashMap<>();
  private List<String> prefixLinks = List.of();

  /** Whether the last pass held the Lease, so that no other allocator can have written since. */
  private boolean current;

  /**
   * Takes the newest facts. Call it before each pass.
   *
   * @param mayAllocate whether statuses can be written; if not, the prefix stays
   */
  public void update(ClusterSnapshot snapshot, PoolFacts facts, boolean mayAllocate) {
    List<AddressPool> all = snapshot.configuration().map(Configuration::pools).orElse(List.of());
    boolean recover = !(current && mayAllocate);
    current = mayAllocate;
    for (AddressPool pool : retain(leases, all, IpFamily.IPV4)) {
      boolean isNew = !leases.containsKey(pool.name());
      leases
          .computeIfAbsent(pool.name(), name -> new PoolLeases(pool))
          .update(pool, PoolRanges.fixed(all), snapshot, facts, recover || isNew);
    }
    List<AddressPool> following = retain(prefixes, all, IpFamily.IPV6);
    for (AddressPool pool : following) {
      PoolNetwork.Prefix spec = pool.network().prefix().orElseThrow();
      Optional<Cidr> known =
          Optional.ofNullable(recover ? null : prefixes.get(pool.name()))
              .or(() -> recoverPrefix(pool, spec, facts));
      PrefixVote.choose(
              known, spec.within(), mayAllocate ? facts.sightings(spec.link()) : List.of())
          .ifPresent(prefix -> prefixes.put(pool.name(), prefix));
    }
    prefixLinks =
        following.stream()
            .map(pool -> pool.network().prefix().orElseThrow().link())
            .distinct()
            .toList();
  }

  /**
   * Returns the pools that get this family from the network, and forgets the state of all others.
   */
  private static List<AddressPool> retain(
      Map<String, ?> state, List<AddressPool> all, IpFamily family) {
    List<AddressPool> pools = all.stream().filter(pool -> pool.network().provides(family)).toList();
    state.keySet().retainAll(pools.stream().map(AddressPool::name).collect(Collectors.toSet()));
    return pools;
  }

  /** The pool's status can be late or lost, so the prefix that its Services use comes first. */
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

  /** Returns the snapshot with the current ranges in its pools. */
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
            pending.rejectedPools()));
  }

  private NetworkState state(String pool) {
    Optional<PoolLeases> own = Optional.ofNullable(leases.get(pool));
    return new NetworkState(
        own.flatMap(PoolLeases::subnet),
        own.map(PoolLeases::all).orElse(List.of()),
        Optional.ofNullable(prefixes.get(pool)));
  }

  /**
   * Takes the result of a pass that allocated.
   *
   * @param waiting the Services that need a lease, by the name of the pool
   * @param used supplies the addresses that Services have
   */
  public void settle(
      Map<String, Set<ServiceKey>> waiting,
      Supplier<Set<IpAddress>> used,
      Instant time,
      long nanos) {
    leases.forEach(
        (pool, own) -> own.settle(waiting.getOrDefault(pool, Set.of()), used.get(), time, nanos));
  }

  /** Whether the address is leased, and the server may have given it to another host by now. */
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
