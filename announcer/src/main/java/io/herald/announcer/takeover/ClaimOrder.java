package io.herald.announcer.takeover;

import io.herald.model.plan.Claim;
import java.util.Comparator;

/**
 * Decides which of two nodes keeps an address that both announce, by comparing their {@link Claim}
 * messages. A claim that is "in doubt", because its node took over while it was probably cut off,
 * loses to one that is not. Then the higher epoch wins, and then the higher node name.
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
