package io.herald.allocator.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides for which addresses all nodes must be searched, and not only a bucket's own. */
final class SearchWidth {
  /** The time within which every node has loaded a changed entry. */
  static final Duration SETTLING_TIME = Duration.ofSeconds(15);

  /** How long connections are searched for that no bucket records. */
  static final Duration UNRECORDED_LIFETIME = Duration.ofDays(1);

  private final Map<IpAddress, Long> wideUntil = new HashMap<>();

  /**
   * Returns the next entry with its width.
   *
   * @param bypassed whether connections now stay on a node that their bucket may not list
   */
  SpreadAddress apply(
      SpreadAddress next, Optional<SpreadAddress> previous, boolean bypassed, long now) {
    IpAddress address = next.address();
    // The reason of an earlier allocator is not known.
    boolean inherited =
        !wideUntil.containsKey(address) && previous.filter(SpreadAddress::wideSearch).isPresent();
    boolean rehashed = previous.filter(last -> last.byClient() != next.byClient()).isPresent();
    boolean full = next.buckets().stream().anyMatch(nodes -> nodes.size() == Buckets.MAX_NODES);
    long remaining = wideUntil.getOrDefault(address, now) - now;
    if (bypassed || inherited || rehashed || full) {
      remaining = UNRECORDED_LIFETIME.toNanos();
    } else if (previous
        .filter(last -> last.withWideSearch(next.wideSearch()).equals(next))
        .isEmpty()) {
      remaining = Math.max(remaining, SETTLING_TIME.toNanos());
    }
    wideUntil.put(address, now + remaining);
    return next.withWideSearch(remaining > 0);
  }

  /** Forgets all other addresses, and returns whether one of these is about to settle. */
  boolean endPass(Set<IpAddress> addresses, long now) {
    wideUntil.keySet().retainAll(addresses);
    return wideUntil.values().stream()
        .anyMatch(until -> until - now > 0 && until - now <= SETTLING_TIME.toNanos());
  }
}
