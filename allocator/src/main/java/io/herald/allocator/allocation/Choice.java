package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import java.util.List;

/** The result of a search for addresses. */
sealed interface Choice {

  record Found(List<IpAddress> addresses, String pool) implements Choice {}

  /** No address was found; {@link Unassigned} explains the fields. */
  record None(Unassigned.Cause cause, String error, String detail, String fix) implements Choice {

    None(Unassigned.Cause cause, String error, String fix) {
      this(cause, error, "", fix);
    }

    /** Whether the address is expected from the network, which is no failure. */
    boolean waits() {
      return cause == Unassigned.Cause.WAITING_FOR_NETWORK;
    }
  }

  /** The decision is deferred, because the configuration or a shared address is changing. */
  record Later() implements Choice {}
}
