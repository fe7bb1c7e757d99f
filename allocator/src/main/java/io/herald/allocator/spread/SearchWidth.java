package io.herald.allocator.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which spread addresses need the wide search. A node that receives a packet of an unknown
 * connection passes it on to other nodes until one knows the connection. The narrow search tries
 * the nodes that the packet's hash bucket lists, and at least three. The wide search tries up to
 * ten.
 *
 * <p>The allocator asks for the wide search for 15 s after an address's table entry changes, and
 * for a day after connections may have been opened on nodes that their buckets do not list. That
 * happens after an upgrade from 0.1.0, when {@code sessionAffinity} changes, when spreading is
 * turned on for a BGP address, and when a bucket's list is full. The speakers also search widely by
 * themselves while a listed node is unreachable.
 */
final class SearchWidth {
  /**
   * How long the wide search for connections is used after an address's entry in the table of
   * spread addresses changes. Every node loads the new entry within this time.
   */
  static final Duration SETTLING_TIME = Duration.ofSeconds(15);

  /**
   * How long the wide search is used after connections may have been opened on a node that their
   * hash bucket does not list. Such a connection can be reset if it stays open longer.
   */
  static final Duration UNRECORDED_LIFETIME = Duration.ofDays(1);

  private final Map<IpAddress, Long> wideUntil = new HashMap<>();

  /**
   * Returns {@code next} with its flag {@code wideSearch} set if a connection may be on a node that
   * its hash bucket does not list.
   *
   * @param previous the address's current entry in the table of spread addresses
   * @param bypassed whether new connections currently stay on the node where they arrive, although
   *     their bucket may not list that node
   */
  SpreadAddress apply(
      SpreadAddress next, Optional<SpreadAddress> previous, boolean bypassed, long now) {
    IpAddress address = next.address();
    // If the previous allocator turned the wide search on, its reason and its deadline are unknown,
    // so keep the wide search for the longest period.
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

  /**
   * Drops the state of all addresses other than the given ones. Returns whether the wide search of
   * any address ends within {@link #SETTLING_TIME}, so that the planner has to run again soon.
   */
  boolean endPass(Set<IpAddress> addresses, long now) {
    wideUntil.keySet().retainAll(addresses);
    return wideUntil.values().stream()
        .anyMatch(until -> until - now > 0 && until - now <= SETTLING_TIME.toNanos());
  }
}
