package io.herald.speaker.metrics;

import io.herald.allocator.allocation.PoolUsage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * Estimates when each pool will run out of addresses, by linear extrapolation of its usage in the
 * last hour. The history is kept in memory, so it starts again when the allocator moves to another
 * node. Thread-safe.
 */
final class PoolTrend {

  static final Duration WINDOW = Duration.ofHours(1);

  /**
   * The minimum time for which a pool's usage must have been recorded before it is extrapolated.
   * Over a shorter time, a single new Service would suggest rapid growth.
   */
  static final Duration MIN_HISTORY = Duration.ofMinutes(5);

  private static final Duration STEP = Duration.ofMinutes(1);
  private static final double SECOND = 1e9;

  private final Map<String, Deque<Sample>> samples = new HashMap<>();

  private record Sample(long nanos, PoolUsage usage) {}

  synchronized void observe(List<PoolUsage> pools, long nanos) {
    Set<String> names = new HashSet<>();
    for (PoolUsage pool : pools) {
      names.add(pool.pool());
      Deque<Sample> all = samples.computeIfAbsent(pool.pool(), unused -> new ArrayDeque<>());
      if (all.size() > 1 && nanos - all.getLast().nanos() < STEP.toNanos()) {
        // Keep at most one sample per minute: replace the usage in the newest sample, but keep its
        // time.
        all.addLast(new Sample(all.removeLast().nanos(), pool));
      } else {
        all.addLast(new Sample(nanos, pool));
      }
      removeBefore(all, nanos - WINDOW.toNanos());
    }
    samples.keySet().retainAll(names);
  }

  /**
   * Removes the samples that were taken before {@code start}, except for the newest of them, which
   * gives the pool's usage at that time.
   */
  private static void removeBefore(Deque<Sample> all, long start) {
    while (all.size() > 1) {
      Sample first = all.removeFirst();
      if (all.getFirst().nanos() - start > 0) {
        all.addFirst(first);
        return;
      }
    }
  }

  /**
   * Returns the estimated seconds until the pool runs out of IPv4 or IPv6 addresses, or 0 if it
   * already has. The result is empty if usage is not growing or has been recorded for less than
   * {@link #MIN_HISTORY}.
   */
  synchronized OptionalDouble secondsToExhaustion(String pool, long nanos) {
    Deque<Sample> all = samples.get(pool);
    if (all == null) {
      return OptionalDouble.empty();
    }
    removeBefore(all, nanos - WINDOW.toNanos());
    Sample first = all.getFirst();
    PoolUsage earlier = first.usage();
    PoolUsage latest = all.getLast().usage();
    long elapsed = Math.min(nanos - first.nanos(), WINDOW.toNanos());
    double least =
        Math.min(
            seconds(earlier.assignedIpv4(), latest.assignedIpv4(), latest.availableIpv4(), elapsed),
            seconds(
                earlier.assignedIpv6(), latest.assignedIpv6(), latest.availableIpv6(), elapsed));
    return Double.isInfinite(least) ? OptionalDouble.empty() : OptionalDouble.of(least);
  }

  private static double seconds(long usedBefore, long used, long available, long elapsed) {
    if (used > 0 && available == 0) {
      return 0;
    }
    return used <= usedBefore || elapsed < MIN_HISTORY.toNanos()
        ? Double.POSITIVE_INFINITY
        : (double) available / (used - usedBefore) * (elapsed / SECOND);
  }
}
