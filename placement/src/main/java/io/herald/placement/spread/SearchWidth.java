package io.herald.placement.spread;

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
 * <p>The allocator asks for the wide search for {@link #SETTLING_TIME} after an address's table
 * entry changes, and for {@link #UNRECORDED_LIFETIME} after connections may have been opened on
 * nodes that their buckets do not list. That happens when {@code sessionAffinity} changes, when
 * spreading is turned on for a BGP address, and when a bucket's list is full. The speakers also
 * search widely by themselves while a listed node is unreachable.
 */
final class SearchWidth {
  /**
   * How long after a change of a spread address's table entry the nodes look for a packet's
   * connection on more nodes than its hash bucket lists. Nodes may disagree about the buckets until
   * all have loaded the new entry, which takes less than this time.
   */
  static final Duration SETTLING_TIME = Duration.ofSeconds(15);

  /**
   * How long the nodes look for a packet's connection on more nodes than its hash bucket lists,
   * after connections may have been opened on an unlisted node. Such a connection can be reset if
   * it stays open longer.
   */
  static final Duration UNRECORDED_LIFETIME = Duration.ofDays(1);

  private final Map<IpAddress, Long> wideUntil = new HashMap<>();

  /**
   * Returns {@code next} with its flag {@code wideSearch} set if a connection may be on a node that
   * its hash bucket does not list. The flag makes the nodes look for a packet's connection on
   * additional nodes.
   *
   * @param previous the address's current entry in the table of spread addresses
   * @param bypassed whether new connections currently stay on the node where they arrive, although
   *     their bucket may not list that node
   */
  SpreadAddress apply(
      SpreadAddress next, Optional<SpreadAddress> previous, boolean bypassed, long now) {
    IpAddress address = next.address();
    // The flag wideSearch makes nodes look for a connection on more nodes than usual. If the
    // previous allocator set it, its reason and deadline are unknown, so keep it for the longest
    // period.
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
   * Forgets all spread addresses other than the given ones, and returns whether the planner has to
   * run again soon. It has to if an address's flag {@link SpreadAddress#wideSearch}, which makes
   * nodes look for a connection on additional nodes, expires within {@link #SETTLING_TIME}. Only a
   * run of the planner clears the flag.
   */
  boolean endPass(Set<IpAddress> addresses, long now) {
    wideUntil.keySet().retainAll(addresses);
    return wideUntil.values().stream()
        .anyMatch(until -> until - now > 0 && until - now <= SETTLING_TIME.toNanos());
  }
}
