package io.herald.announcer.arpndp;

import io.herald.announcer.standin.Port;

/**
 * A network interface of this node on which ARP and NDP requests are answered and addresses are
 * announced.
 */
public interface FramePort extends Port {

  ClientCache clients();

  /**
   * Returns whether another local interface on the same segment answers for this address instead of
   * this interface, so that the address has only one MAC address on the segment.
   */
  boolean yieldsTo(WireEntry entry);
}
