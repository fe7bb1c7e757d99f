package io.herald.commands;

import io.herald.commands.operator.Spreading;
import java.util.List;
import java.util.OptionalLong;

/**
 * Detects when the connections through a node have closed. Some data planes bypass conntrack, so a
 * count of zero is trusted only after a higher count was seen.
 */
final class Ending {
  private boolean seen;

  /** Takes the current number of connections, which is empty if unknown. */
  boolean isOver(OptionalLong open) {
    seen |= open.orElse(0) > 0;
    return seen && open.isPresent() && open.getAsLong() == 0;
  }

  /**
   * Also considers connections to spread addresses, which outlast the node's announcements and are
   * always tracked. {@code silent} means that no movable address is announced.
   */
  boolean isOver(OptionalLong open, List<Spreading.Share> shares, boolean silent) {
    boolean ended = isOver(open);
    if (shares.isEmpty()) {
      return ended || silent;
    }
    return shares.stream().allMatch(share -> share.percent() == 0)
        && (ended || (silent && open.equals(OptionalLong.of(0))));
  }
}
