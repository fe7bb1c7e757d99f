package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import java.util.List;

/** The result of a search for addresses. */
sealed interface Choice {

  record Found(List<IpAddress> addresses, String pool) implements Choice {}

  /**
   * No address was found, or an address was refused. The components mean the same as those of
   * {@link Unassigned}.
   */
  record None(Unassigned.Cause cause, String error, String detail, String fix) implements Choice {

    None(Unassigned.Cause cause, String error, String fix) {
      this(cause, error, "", fix);
    }

    /**
     * Returns whether the Service only has to wait for a DHCP lease or an IPv6 prefix, which does
     * not count as a failure.
     */
    boolean waits() {
      return cause == Unassigned.Cause.WAITING_FOR_NETWORK;
    }
  }

  /**
   * The decision is left to a later allocation pass, because a new configuration is about to become
   * active, or because the Services that share an address are being edited.
   */
  record Later() implements Choice {}
}
