package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The order in which a pool is searched for an address. */
enum Direction {
  /** From the first address of the first range. This is the normal order. */
  UP,
  /** From the last address of the last range, which the normal order reaches last. */
  DOWN;

  List<IpRange> arrange(List<IpRange> ranges) {
    if (this == UP) {
      return ranges;
    }
    List<IpRange> reversed = new ArrayList<>(ranges);
    Collections.reverse(reversed);
    return reversed;
  }

  IpAddress start(IpRange range) {
    return this == UP ? range.first() : range.last();
  }

  IpAddress end(IpRange range) {
    return this == UP ? range.last() : range.first();
  }

  IpAddress after(IpAddress address) {
    return this == UP ? address.next() : address.previous();
  }

  Comparator<IpAddress> order() {
    return this == UP ? Comparator.naturalOrder() : Comparator.reverseOrder();
  }
}
