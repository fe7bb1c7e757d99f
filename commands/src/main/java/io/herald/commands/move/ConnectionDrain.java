package io.herald.commands.move;

import io.herald.commands.report.SpreadStatus;
import java.util.List;
import java.util.OptionalLong;

/**
 * Detects when the connections through a node have closed. Some data planes bypass conntrack, so a
 * count of zero is trusted only after a higher count was seen.
 */
final class ConnectionDrain {
  private boolean sawConnections;

  /** Takes the current number of connections, which is empty if unknown. */
  boolean isComplete(OptionalLong open) {
    sawConnections |= open.orElse(0) > 0;
    return sawConnections && open.isPresent() && open.getAsLong() == 0;
  }

  /**
   * Also considers connections to spread addresses, which outlast the node's announcements and are
   * always tracked. {@code announcesNothing} means that no movable address is announced.
   */
  boolean isComplete(OptionalLong open, List<SpreadStatus.Share> shares, boolean announcesNothing) {
    boolean ended = isComplete(open);
    if (shares.isEmpty()) {
      return ended || announcesNothing;
    }
    return shares.stream().allMatch(share -> share.percent() == 0)
        && (ended || (announcesNothing && open.equals(OptionalLong.of(0))));
  }
}
