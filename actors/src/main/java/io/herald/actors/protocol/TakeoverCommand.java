package io.herald.actors.protocol;

import io.herald.model.plan.Claim;
import java.util.List;

/** The messages with which speakers tell each other about their takeovers. */
public interface TakeoverCommand {

  /**
   * Tells another speaker which addresses a node announces although the plan does not name it as
   * their owner, as after a takeover.
   */
  record Claims(List<Claim> claims) implements TakeoverCommand {

    public Claims {
      claims = List.copyOf(claims);
    }
  }
}
