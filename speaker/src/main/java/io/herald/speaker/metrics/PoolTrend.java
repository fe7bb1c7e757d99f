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

/** Extrapolates pool usage linearly over the allocator's last hour with the Lease. Thread-safe. */
final class PoolTrend {

  static final Duration WINDOW = Duration.ofHours(1);

  /** With a shorter history, one new Service would suggest rapid growth. */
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
        // Within a step only the latest sample is kept, with the time of the first.
        all.addLast(new Sample(all.removeLast().nanos(), pool));
      } else {
        all.addLast(new Sample(nanos, pool));
      }
      forgetBefore(all, nanos - WINDOW.toNanos());
    }
    samples.keySet().retainAll(names);
  }

  /** Drops old samples, except for the last one, which gives the usage at the window's start. */
  private static void forgetBefore(Deque<Sample> all, long start) {
    while (all.size() > 1) {
      Sample first = all.removeFirst();
      if (all.getFirst().nanos() - start > 0) {
        all.addFirst(first);
        return;
      }
    }
  }

  /**
   * Returns the seconds until the pool runs out of an IP family, or 0 if it already has. The result
   * is empty if usage is not growing or the history is too short.
   */
  synchronized OptionalDouble secondsToExhaustion(String pool, long nanos) {
    Deque<Sample> all = samples.get(pool);
    if (all == null) {
      return OptionalDouble.empty();
    }
    forgetBefore(all, nanos - WINDOW.toNanos());
    Sample first = all.getFirst();
    PoolUsage then = first.usage();
    PoolUsage now = all.getLast().usage();
    long elapsed = Math.min(nanos - first.nanos(), WINDOW.toNanos());
    double least =
        Math.min(
            seconds(then.assignedIpv4(), now.assignedIpv4(), now.availableIpv4(), elapsed),
            seconds(then.assignedIpv6(), now.assignedIpv6(), now.availableIpv6(), elapsed));
    return Double.isInfinite(least) ? OptionalDouble.empty() : OptionalDouble.of(least);
  }

  private static double seconds(long then, long now, long available, long elapsed) {
    if (now > 0 && available == 0) {
      return 0;
    }
    return now <= then || elapsed < MIN_HISTORY.toNanos()
        ? Double.POSITIVE_INFINITY
        : (double) available / (now - then) * (elapsed / SECOND);
  }
}
