package io.herald.dynamicpools.tracking;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Computes the address ranges that pools get from their DHCP leases and IPv6 prefixes. */
final class PoolRanges {
  private PoolRanges() {}

  /** Returns the ranges that are written in {@code spec.addresses}. */
  static List<IpRange> fixed(List<AddressPool> pools) {
    return pools.stream()
        .flatMap(
            pool ->
                pool.ranges().stream().filter(range -> !pool.network().provides(range.family())))
        .toList();
  }

  /**
   * Returns the configuration with each pool's leased addresses and prefix-based ranges added to
   * its ranges. No address ends up in two pools: the ranges in {@code spec.addresses} take
   * precedence, and then earlier pools over later ones.
   */
  static Configuration resolve(Configuration configuration, Function<String, NetworkState> states) {
    List<IpRange> taken = new ArrayList<>(fixed(configuration.pools()));
    List<AddressPool> pools = new ArrayList<>();
    for (AddressPool pool : configuration.pools()) {
      pools.add(pool.network().isUsed() ? resolve(pool, states.apply(pool.name()), taken) : pool);
    }
    return new Configuration(pools, configuration.l2Advertisements(), configuration.bgp());
  }

  private static AddressPool resolve(AddressPool pool, NetworkState state, List<IpRange> taken) {
    PoolNetwork network = pool.network().withState(state);
    List<IpRange> ranges = new ArrayList<>(fixed(List.of(pool)));
    for (IpRange range : Stream.concat(leased(network), prefixed(network)).toList()) {
      List<IpRange> free = List.of(range);
      for (IpRange other : taken.stream().filter(range::overlaps).toList()) {
        free = free.stream().flatMap(part -> part.without(other).stream()).toList();
      }
      ranges.addAll(free);
      taken.addAll(free);
    }
    return pool.with(ranges, network);
  }

  private static Stream<IpRange> leased(PoolNetwork network) {
    return network.dhcp().stream()
        .flatMap(spec -> network.state().leases().stream())
        .flatMap(lease -> lease.address().stream())
        .map(IpRange::of);
  }

  private static Stream<IpRange> prefixed(PoolNetwork network) {
    List<IpRange> suffixes = network.prefix().map(PoolNetwork.Prefix::suffixes).orElse(List.of());
    return network.state().prefix().stream()
        .flatMap(prefix -> suffixes.stream().map(range -> move(range, prefix)));
  }

  private static IpRange move(IpRange suffixes, Cidr prefix) {
    return new IpRange(
        PoolNetwork.Prefix.move(suffixes.first(), prefix),
        PoolNetwork.Prefix.move(suffixes.last(), prefix));
  }
}
