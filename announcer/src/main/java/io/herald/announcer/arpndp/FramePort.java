package io.herald.announcer.arpndp;

import io.herald.announcer.standin.Port;

/** An interface to answer and announce on. */
public interface FramePort extends Port {

  /** Returns the clients that have sent requests on this interface. */
  ClientCache clients();

  /**
   * Returns whether another local interface on the same segment answers instead, so that the
   * address has only one MAC address there.
   */
  boolean yieldsTo(WireEntry answer);
}
