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
   * Records the number of open connections through a node that is being drained, and returns
   * whether {@code drain --wait} can stop waiting. Normally it can once the connections have closed
   * or the node announces nothing.
   *
   * <p>The connections to a spread address are divided among several nodes, including those that do
   * not announce it. A node that takes part must therefore get 0% of new connections, and have none
   * open. Conntrack always sees such connections, so if the node announces nothing, a count of zero
   * is trusted even if it was never higher.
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
