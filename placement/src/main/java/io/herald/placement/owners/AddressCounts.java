package io.herald.placement.owners;

import java.util.HashMap;
import java.util.Map;

/** A count of addresses for each node, such as the number that the node owns. */
final class AddressCounts {

  private final Map<String, Integer> counts = new HashMap<>();

  int of(String node) {
    return counts.getOrDefault(node, 0);
  }

  void add(String node, int number) {
    counts.merge(node, number, Integer::sum);
  }
}
