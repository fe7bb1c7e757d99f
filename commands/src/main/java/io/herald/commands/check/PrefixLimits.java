package io.herald.commands.check;

import io.herald.allocator.allocation.Allocation;
import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PoolNetwork;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Warns about mistakes with pools that have {@code spec.ipv6Prefix}. Such a pool builds its
 * addresses from configured suffixes and the prefix that the router currently advertises.
 */
final class PrefixLimits {
  /**
   * Where a pool gets its IPv6 prefix: the interface that receives router advertisements, and the
   * network that must contain the prefix. Pools with the same source always have the same prefix.
   */
  private record Source(String link, Cidr within) {}

  private record Suffixes(String pool, IpRange range) {}

  private PrefixLimits() {}

  /**
   * Warns about Services that request a complete IPv6 address from a pool whose prefix can change.
   * They should request only the suffix, which stays valid under a new prefix.
   */
  static List<ConfigurationProblem> ofRequests(List<AddressPool> pools, List<Service> services) {
    List<PoolNetwork.Prefix> specs =
        pools.stream().flatMap(pool -> pool.network().prefix().stream()).toList();
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (Service service : services) {
      for (IpAddress address : Allocation.requestedAddresses(service)) {
        if (specs.stream().anyMatch(spec -> canProvide(spec, address))
            && !isFixed(pools, address)) {
          problems.add(
              ConfigurationProblem.warning(
                  service.ref(),
                  Allocation.requestField(service),
                  "names the complete address %s, which is lost when the prefix changes"
                      .formatted(address),
                  "ask for the suffix " + new IpAddress(IpFamily.IPV6, 0, address.low())));
        }
      }
    }
    return problems;
  }

  private static boolean canProvide(PoolNetwork.Prefix spec, IpAddress address) {
    return address.high() != 0 && spec.within().contains(address) && spec.hasSuffixOf(address);
  }

  private static boolean isFixed(List<AddressPool> pools, IpAddress address) {
    return pools.stream()
        .anyMatch(pool -> pool.network().prefix().isEmpty() && pool.contains(address));
  }

  /** Warns about pools that use the same IPv6 prefix and have overlapping suffixes. */
  static List<ConfigurationProblem> ofPools(List<AddressPool> pools, String namespace) {
    Map<Source, List<Suffixes>> bySource = new LinkedHashMap<>();
    for (AddressPool pool : pools) {
      if (pool.network().prefix().isPresent()) {
        PoolNetwork.Prefix spec = pool.network().prefix().get();
        List<Suffixes> all =
            bySource.computeIfAbsent(
                new Source(spec.link(), spec.within()), key -> new ArrayList<>());
        spec.suffixes().forEach(range -> all.add(new Suffixes(pool.name(), range)));
      }
    }
    Set<ConfigurationProblem> problems = new LinkedHashSet<>();
    for (List<Suffixes> all : bySource.values()) {
      all.sort(Comparator.comparing(suffixes -> suffixes.range().first()));
      Suffixes furthest = all.get(0);
      for (Suffixes next : all) {
        if (!next.pool().equals(furthest.pool()) && next.range().overlaps(furthest.range())) {
          problems.add(overlap(List.of(furthest.pool(), next.pool()), namespace));
        }
        if (next.range().last().compareTo(furthest.range().last()) > 0) {
          furthest = next;
        }
      }
    }
    return List.copyOf(problems);
  }

  private static ConfigurationProblem overlap(List<String> pools, String namespace) {
    return ConfigurationProblem.warning(
        new ObjectRef("metallb.io/v1beta1", "IPAddressPool", namespace, Collections.max(pools), ""),
        "spec.ipv6Prefix.suffixes",
        "overlaps with pool %s, which gets the common addresses".formatted(Collections.min(pools)),
        "give each pool its own suffixes");
  }
}
