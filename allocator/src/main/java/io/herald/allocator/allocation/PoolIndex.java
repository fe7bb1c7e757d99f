package io.herald.allocator.allocation;

import io.herald.model.config.AddressPool;
import io.herald.model.config.PoolsByAddress;
import io.herald.model.config.ServiceAllocation;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The pools of one configuration, indexed by address and by name. */
public final class PoolIndex {

  /**
   * The order in which the configuration asks Herald to try pools. Several pools may rank equally.
   */
  static final Comparator<AddressPool> BY_RANK =
      Comparator.comparing((AddressPool pool) -> pool.serviceAllocation().isEmpty())
          .thenComparing(PoolIndex::rank);

  private final Map<String, AddressPool> byName = new HashMap<>();
  private final PoolsByAddress ranges;
  private final List<AddressPool> autoAssignPools;
  private final List<AddressPool> networkPools;
  private final Map<String, Map<String, String>> namespaceLabels;

  /**
   * Indexes the given pools, whose ranges must not overlap.
   *
   * @param namespaceLabels the labels of each namespace, for the pools' {@code namespaceSelectors}
   */
  public PoolIndex(List<AddressPool> pools, Map<String, Map<String, String>> namespaceLabels) {
    this.namespaceLabels = namespaceLabels;
    for (AddressPool pool : pools) {
      byName.put(pool.name(), pool);
    }
    ranges = new PoolsByAddress(pools);
    networkPools = pools.stream().filter(pool -> pool.network().isUsed()).toList();
    autoAssignPools =
        pools.stream()
            .filter(AddressPool::autoAssign)
            .sorted(BY_RANK.thenComparing(AddressPool::name))
            .toList();
  }

  /**
   * Returns the key by which pools are sorted for allocation: the lowest {@code
   * serviceAllocation.priority} comes first, and 0 (no priority) comes last.
   */
  private static long rank(AddressPool pool) {
    long priority = pool.serviceAllocation().map(ServiceAllocation::priority).orElse(0L);
    return priority == 0 ? Long.MAX_VALUE : priority;
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  /** Returns whether any pool gets its addresses from DHCP or from an IPv6 prefix. */
  boolean hasDynamicPools() {
    return !networkPools.isEmpty();
  }

  /**
   * Returns the pool whose IPv6 prefix completes a requested suffix, such as {@code ::1000}.
   * Returns empty if {@code suffix} is a complete address, or if no pool for the Service lists it.
   */
  Optional<AddressPool> ofSuffix(IpAddress suffix, Service service, Optional<String> requested) {
    return networkPools.stream()
        .filter(
            pool ->
                suffix.high() == 0
                    && requested.map(pool.name()::equals).orElseGet(() -> allows(pool, service)))
        .filter(
            pool -> pool.network().prefix().filter(spec -> spec.hasSuffixOf(suffix)).isPresent())
        .findFirst();
  }

  /**
   * Returns whether a dual-stack Service may have just the one IPv6 address in {@code addresses},
   * without an IPv4 address. It may if the address is from a dual-stack pool that uses DHCP or an
   * IPv6 prefix, because such a pool gains and loses the addresses of each family separately.
   */
  boolean isIndependentIpv6(
      List<IpAddress> addresses, Service service, Optional<String> requested) {
    return addresses.size() == 1
        && !addresses.get(0).isIpv4()
        && covering(addresses.get(0))
            .or(() -> ofSuffix(addresses.get(0), service, requested))
            .filter(pool -> pool.network().isUsed() && pool.has(IpFamily.IPV4))
            .isPresent()
        && IpStack.of(service.clusterIps()).equals(Optional.of(IpStack.DUAL));
  }

  List<AddressPool> all() {
    return byName.values().stream().sorted(Comparator.comparing(AddressPool::name)).toList();
  }

  public Optional<AddressPool> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * Returns the pool whose ranges contain {@code address}, even if {@code avoidBuggyIPs} keeps the
   * pool from allocating it.
   */
  public Optional<AddressPool> covering(IpAddress address) {
    return ranges.covering(address);
  }

  /** Returns the pool that may allocate all of these addresses. */
  Optional<AddressPool> owning(List<IpAddress> addresses) {
    return covering(addresses.get(0))
        .filter(
            pool ->
                addresses.stream()
                    .allMatch(
                        address ->
                            covering(address).filter(pool::equals).isPresent()
                                && !(pool.avoidBuggyIps() && AddressPool.isBuggy(address))));
  }

  /**
   * Returns the parts of {@code pool}, which belongs to another configuration, that this index's
   * configuration would also allocate to the Service. The result has one copy of {@code pool}, with
   * reduced ranges, for each pool of this index that overlaps it.
   *
   * @param requested the pool that the Service asks for
   */
  List<AddressPool> intersect(AddressPool pool, Service service, Optional<String> requested) {
    Map<AddressPool, List<IpRange>> common = new LinkedHashMap<>();
    for (IpRange range : pool.ranges()) {
      for (PoolsByAddress.Part part : ranges.overlapping(range)) {
        if (mayAllocate(part.pool(), service, requested)) {
          common
              .computeIfAbsent(part.pool(), unused -> new ArrayList<>())
              .add(part.range().intersection(range));
        }
      }
    }
    return common.entrySet().stream()
        .map(
            part ->
                new AddressPool(
                    pool.name(),
                    pool.labels(),
                    part.getValue(),
                    pool.autoAssign(),
                    pool.avoidBuggyIps() || part.getKey().avoidBuggyIps(),
                    pool.serviceAllocation(),
                    pool.gateways(),
                    pool.network(),
                    pool.reservations(),
                    pool.permissions()))
        .toList();
  }

  boolean mayAllocate(AddressPool pool, Service service, Optional<String> requested) {
    return allows(pool, service) && requested.map(pool.name()::equals).orElse(pool.autoAssign());
  }

  /** Returns the auto-assign pools that allow {@code service}, in the order to try them. */
  Stream<AddressPool> automaticFor(Service service) {
    return autoAssignPools.stream().filter(pool -> allows(pool, service));
  }

  boolean allows(AddressPool pool, Service service) {
    return pool.serviceAllocation().map(rule -> matches(rule, service)).orElse(true);
  }

  boolean allowsNamespace(AddressPool pool, Service service) {
    return pool.serviceAllocation().map(rule -> matchesNamespace(rule, service)).orElse(true);
  }

  private boolean matches(ServiceAllocation rule, Service service) {
    return matchesNamespace(rule, service) && service.isSelectedBy(rule.serviceSelectors());
  }

  /**
   * Returns whether a pool's {@code serviceAllocation} allows the Service's namespace. Unlike in
   * MetalLB, a selector that matches no namespace allows none, rather than all.
   */
  private boolean matchesNamespace(ServiceAllocation rule, Service service) {
    String namespace = service.key().namespace();
    if (rule.namespaces().isEmpty() && rule.namespaceSelectors().isEmpty()) {
      return true;
    }
    Map<String, String> labels = namespaceLabels.get(namespace);
    if (rule.namespaces().contains(namespace) || labels == null) {
      return rule.namespaces().contains(namespace);
    }
    // If the namespace has more labels than Herald reads, the selectors cannot be evaluated. Then
    // allow only a Service that already has an address, so that it keeps it.
    return Labels.areUnread(labels)
        ? !rule.namespaceSelectors().isEmpty() && !service.ingress().isEmpty()
        : LabelSelector.anyMatches(rule.namespaceSelectors(), labels);
  }
}
