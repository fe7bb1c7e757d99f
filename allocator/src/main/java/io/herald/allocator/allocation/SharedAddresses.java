package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.UsedPorts;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * The addresses that are in use by Services with one sharing key. During an allocation pass, an
 * address only gains ports and never loses any. So a search for an address with certain free ports
 * can skip the addresses that the previous search for those ports has rejected. Not thread-safe.
 */
final class SharedAddresses {

  private record Search(IpRange range, UsedPorts ports) {}

  private record Progress(IpAddress last, int additions) {}

  private final Map<IpFamily, NavigableSet<IpAddress>> addresses = new EnumMap<>(IpFamily.class);
  private final Map<Search, Progress> progress = new HashMap<>();

  private final Direction direction;
  private final Comparator<IpAddress> order;

  /** For each IP family, the furthest address that any search has rejected. */
  private final Map<IpFamily, IpAddress> furthest = new EnumMap<>(IpFamily.class);

  /**
   * For each IP family, how often a shared address was added in the part that a search has already
   * passed. The search for an address to share normally resumes where it last ended. It starts over
   * when this count changes, since it may have gone past the new address.
   */
  private final Map<IpFamily, Integer> additionsBehind = new EnumMap<>(IpFamily.class);

  SharedAddresses(Direction direction) {
    this.direction = direction;
    order = direction.order();
  }

  void add(IpAddress address) {
    IpAddress reached = furthest.getOrDefault(address.family(), address);
    if (of(address.family()).add(address) && order.compare(address, reached) < 0) {
      additionsBehind.merge(address.family(), 1, Integer::sum);
    }
  }

  /**
   * Returns the first shared address in {@code range}, up to and including {@code end}, that {@code
   * fits} accepts. Addresses that an earlier call rejected for the same range and ports may be
   * skipped.
   */
  Optional<IpAddress> first(
      IpRange range, IpAddress end, UsedPorts ports, Predicate<IpAddress> fits) {
    Search search = new Search(range, ports);
    int additions = additionsBehind.getOrDefault(range.family(), 0);
    Progress before = progress.get(search);
    boolean resumes = before != null && before.additions() == additions;
    IpAddress start = resumes ? before.last() : direction.start(range);
    if (order.compare(start, end) > 0) {
      return Optional.empty();
    }
    for (IpAddress address : of(range.family()).subSet(start, !resumes, end, true)) {
      if (fits.test(address)) {
        return Optional.of(address);
      }
      progress.put(search, new Progress(address, additions));
      furthest.merge(range.family(), address, BinaryOperator.maxBy(order));
    }
    return Optional.empty();
  }

  private NavigableSet<IpAddress> of(IpFamily family) {
    return addresses.computeIfAbsent(family, unused -> new TreeSet<>(order));
  }
}
