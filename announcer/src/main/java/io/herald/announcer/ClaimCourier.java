package io.herald.announcer;

import io.herald.actors.plan.Claim;
import java.util.List;

/**
 * Carries each {@link Claim} to the speaker of another node without the cluster, so that two
 * speakers can settle which of them answers before the cluster connects them again. It may lose
 * messages. Thread-safe; no call blocks.
 */
public interface ClaimCourier {

  /** A courier that drops everything, for a speaker without a hello. */
  ClaimCourier NONE = (node, claims) -> {};

  /** Sends claims of this node to {@code node}. */
  void tell(String node, List<Claim> claims);
}
