package io.herald.health.peers;

import io.herald.model.plan.Claim;
import java.util.List;

/** A way to send {@link Claim}s to a node that the Akka cluster may not reach. */
public interface ClaimChannel {
  /**
   * Tells the speaker on {@code node} that this node announces the addresses in {@code claims}.
   * Delivery is not guaranteed, and nothing is sent if that speaker's address is unknown.
   */
  void tell(String node, List<Claim> claims);
}
