package io.herald.announcer.takeover;

import io.herald.model.plan.Claim;
import java.util.Comparator;

/**
 * Decides which {@link Claim} on an address prevails. A claim that is not in doubt wins, then the
 * higher epoch (a counter of owner changes), then the higher node name.
 */
public final class ClaimOrder {

  private static final Comparator<Claim> ORDER =
      Comparator.comparing(Claim::inDoubt, Comparator.reverseOrder())
          .thenComparingLong(Claim::epoch)
          .thenComparing(Claim::node);

  private ClaimOrder() {}

  public static boolean outranks(Claim claim, Claim other) {
    return ORDER.compare(claim, other) > 0;
  }
}
