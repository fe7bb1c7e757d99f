package io.herald.actors.protocol;

import io.herald.model.plan.Claim;
import java.util.List;

/** Messages between the takeover actors of the speakers. */
public interface TakeoverCommand {

  /** The addresses that a node announces although the plan does not assign them to it. */
  record Claims(List<Claim> claims) implements TakeoverCommand {

    public Claims {
      claims = List.copyOf(claims);
    }
  }
}
