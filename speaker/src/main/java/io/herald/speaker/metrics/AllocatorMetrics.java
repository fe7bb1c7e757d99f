package io.herald.speaker.metrics;

import io.herald.allocator.AllocatorStatus;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.AddressList;
import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.MacAddress;
import io.herald.placement.owners.Unannounced;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Metrics for the allocator, its pools and its configuration. Only the active allocator exports
 * most of them, so that sums over all nodes are correct.
 */
public final class AllocatorMetrics {
  /**
   * The maximum number of series in {@code herald_allocator_quarantined_addresses}. Without a
   * limit, a host that answers ARP for every address would create a series for each address in the
   * pools.
   */
  private static final int MAX_QUARANTINED = 100;

  private final Registrar registrar;
  private final Supplier<AllocatorStatus> status;

  private AllocatorMetrics(Registrar registrar, Supplier<AllocatorStatus> status) {
    this.registrar = registrar;
    this.status = status;
  }

  public static void register(Registrar registrar, SpeakerState state) {
    register(registrar, state::allocator, state.trend());
  }

  static void register(Registrar registrar, Supplier<AllocatorStatus> status, PoolTrend trend) {
    AllocatorMetrics metrics = new AllocatorMetrics(registrar, status);
    metrics.registerElection();
    metrics.registerActive();
    metrics.pools(trend);
  }

  /**
   * Registers {@code herald_marking_permission_missing}. All speakers have the same permissions, so
   * only the one that holds the Lease calls {@code missing}.
   */
  public static void registerMarkingPermission(
      Registrar registrar, SpeakerState state, Supplier<Optional<Boolean>> missing) {
    registrar.perItem(
        Catalogue.MARKING_PERMISSION_MISSING,
        () -> state.allocator().holding() ? missing.get().stream().toList() : List.<Boolean>of(),
        AllocatorMetrics::flag);
  }

  private void registerElection() {
    registrar.value(Catalogue.HOLDING, () -> flag(status.get().holding()));
    registrar.value(
        Catalogue.WAITING, () -> flag(status.get().running() && !status.get().holding()));
    when(Catalogue.TERM, AllocatorStatus::running, AllocatorStatus::term);
  }

  private void registerActive() {
    whileActive(Catalogue.CONFIG_LOADED, current -> flag(current.configured()));
    whileActive(
        Catalogue.CONFIG_STALE, current -> flag(current.configured() && errors(current) > 0));
    whileActive(Catalogue.API_REACHABLE, current -> flag(current.apiReachable()));
    whileActive(Catalogue.PROBLEMS, AllocatorMetrics::errors);
    whileActive(Catalogue.UNASSIGNED, current -> current.unassigned().size());
    whileActive(Catalogue.PASS_DIFFERENCES, AllocatorStatus::passDifferences);
    whileActive(Catalogue.PLAN_MESSAGE, AllocatorStatus::planMessageShare);
    // Export a series for each reason even if its count is 0, so that an alert can detect an
    // increase.
    registrar.perItem(
        Catalogue.UNANNOUNCED,
        () -> status.get().planning() ? List.of(Unannounced.Cause.values()) : List.of(),
        cause ->
            status.get().unannounced().values().stream()
                .filter(why -> why.cause() == cause)
                .count(),
        cause -> cause);
    registrar.perItem(
        Catalogue.QUARANTINED,
        () ->
            status.get().quarantined().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_QUARANTINED)
                .toList(),
        entry -> 1,
        Map.Entry::getKey,
        entry -> entry.getValue().mac().map(MacAddress::toString).orElse(""));
  }

  /**
   * Returns the number of errors in the latest configuration. Warnings do not count, because only
   * an error keeps the previous configuration in force.
   */
  private static long errors(AllocatorStatus status) {
    return status.problems().stream().filter(ConfigurationProblem::isError).count();
  }

  private void pools(PoolTrend trend) {
    ofPools(Catalogue.POOL_ADDRESSES, PoolUsage::total);
    ofPools(Catalogue.POOL_IN_USE, PoolUsage::assigned);
    ofPools(Catalogue.POOL_IPV4_ADDRESSES, PoolUsage::totalIpv4);
    ofPools(Catalogue.POOL_IPV4_IN_USE, PoolUsage::assignedIpv4);
    ofPools(Catalogue.POOL_IPV6_ADDRESSES, PoolUsage::totalIpv6);
    ofPools(Catalogue.POOL_IPV6_IN_USE, PoolUsage::assignedIpv6);
    registrar.perItem(
        Catalogue.POOL_PREFIX,
        () ->
            status.get().pools().stream()
                .filter(pool -> pool.network().prefix().isPresent())
                .toList(),
        pool -> 1,
        PoolUsage::pool,
        pool -> pool.network().prefix().orElseThrow());
    registrar.series(
        Catalogue.POOL_DEDICATED,
        series -> {
          AllocatorStatus current = status.get();
          Set<String> dedicated = dedicatedPools(current);
          current
              .pools()
              .forEach(pool -> series.add(dedicated.contains(pool.pool()) ? 1 : 0, pool.pool()));
        });
    registrar.series(
        Catalogue.EXHAUSTION,
        series -> {
          long now = System.nanoTime();
          for (PoolUsage pool : status.get().pools()) {
            trend
                .secondsToExhaustion(pool.pool(), now)
                .ifPresent(seconds -> series.add(seconds, pool.pool()));
          }
        });
  }

  private static Set<String> dedicatedPools(AllocatorStatus status) {
    return status.decision().pass().map(AddressList::new).stream()
        .flatMap(list -> list.pools().stream().filter(list::isDedicated))
        .map(AddressPool::name)
        .collect(Collectors.toSet());
  }

  private void ofPools(Metric metric, ToDoubleFunction<PoolUsage> value) {
    registrar.perItem(metric, () -> status.get().pools(), value, PoolUsage::pool);
  }

  private void whileActive(Metric metric, ToDoubleFunction<AllocatorStatus> value) {
    when(metric, AllocatorStatus::planning, value);
  }

  private void when(
      Metric metric,
      Predicate<AllocatorStatus> condition,
      ToDoubleFunction<AllocatorStatus> value) {
    registrar.perItem(metric, () -> Stream.of(status.get()).filter(condition).toList(), value);
  }

  private static double flag(boolean set) {
    return set ? 1 : 0;
  }
}
