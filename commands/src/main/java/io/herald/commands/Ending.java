package io.herald.commands;

import io.herald.commands.operator.Spreading;
import java.util.List;
import java.util.OptionalLong;

/**
 * Whether the connections through a node have ended. Some programs forward past the table in which
 * they are counted, so none counts only after there have been some.
 */
final class Ending {
  private boolean seen;

  /** Takes how many there are now; empty when nobody can tell. */
  boolean isOver(OptionalLong open) {
    seen |= open.orElse(0) > 0;
    return seen && open.isPresent() && open.getAsLong() == 0;
  }

  /**
   * The same for a node that may have connections to spread addresses. Those outlast its
   * announcements, and are always in the table.
   *
   * @param silent whether the node announces nothing that could leave it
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
