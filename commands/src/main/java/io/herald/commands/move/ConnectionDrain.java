package io.herald.commands.move;

import io.herald.commands.report.SpreadShares;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides when {@code drain --wait} can stop waiting because the connections through a node have
 * closed. Some data planes bypass conntrack and always show zero connections, so zero is trusted
 * only after a higher count was seen.
 */
final class ConnectionDrain {
  private boolean sawConnections;

  /**
   * Records the current number of open connections, and returns whether it has dropped to zero from
   * a higher number.
   *
   * @param open the number of connections, or empty if it is unknown
   */
  boolean isComplete(OptionalLong open) {
    sawConnections |= open.orElse(0) > 0;
    return sawConnections && open.isPresent() && open.getAsLong() == 0;
  }

  /**
   * Records the current number of open connections, and returns whether the wait can end. Without
   * spread addresses, it ends when the connections have closed or the node announces nothing.
   *
   * <p>A node can have connections to a spread address without announcing it. The node must then
   * get no new ones, and its count must be zero. Those connections are always tracked, so zero is
   * trusted at once if the node announces nothing.
   *
   * @param shares the node's shares of spread addresses
   * @param announcesNothing whether the node announces no address that could move to another node
   */
  boolean isComplete(OptionalLong open, List<SpreadShares.Share> shares, boolean announcesNothing) {
    boolean ended = isComplete(open);
    if (shares.isEmpty()) {
      return ended || announcesNothing;
    }
    return shares.stream().allMatch(share -> share.percent() == 0)
        && (ended || (announcesNothing && open.equals(OptionalLong.of(0))));
  }
}
