package io.herald.placement.incremental;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.Plan;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what has changed between two inputs of a pass. */
public final class Differences {
  private Differences() {}

  /** Returns the addresses that only one of the plans has, or whose assignments differ. */
  public static Set<IpAddress> between(Plan earlier, Plan later) {
    return later.byAddress().changesSince(earlier.byAddress()).stream()
        .map(AddressMap.Change::address)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the elements that only one of the lists has. This is fast if they differ in one place.
   */
  public static <T> Set<T> between(List<T> earlier, List<T> later) {
    int shorter = Math.min(earlier.size(), later.size());
    int head = 0;
    while (head < shorter && earlier.get(head).equals(later.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && earlier.get(earlier.size() - 1 - tail).equals(later.get(later.size() - 1 - tail))) {
      tail++;
    }
    return between(
        new HashSet<>(earlier.subList(head, earlier.size() - tail)),
        new HashSet<>(later.subList(head, later.size() - tail)));
  }

  /** Returns the elements that only one of the sets has. */
  public static <T> Set<T> between(Set<T> earlier, Set<T> later) {
    return Stream.concat(earlier.stream(), later.stream())
        .filter(element -> earlier.contains(element) != later.contains(element))
        .collect(Collectors.toSet());
  }
}
