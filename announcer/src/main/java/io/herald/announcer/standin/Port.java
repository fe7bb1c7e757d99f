package io.herald.announcer.standin;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;

/** A network interface of this node that can send frames. */
public interface Port {

  /** Returns the current state of the network interface. */
  Link link();

  /**
   * Sends one Ethernet frame on this interface. If the interface has no carrier, the frame is lost
   * without an error.
   *
   * @return whether the kernel accepted the frame
   */
  boolean send(byte[] frame);

  default String name() {
    return link().name();
  }

  default MacAddress mac() {
    return link().mac();
  }

  /**
   * Returns whether {@code address} can currently be announced on this interface, which requires a
   * carrier and support for the address's IP family.
   */
  default boolean isReadyFor(IpAddress address) {
    Link link = link();
    return link.carrier() && link.supportsFamily(address.family());
  }

  /**
   * Returns the IPv6 source address for neighbor advertisements: the interface's link-local
   * address, or {@code fallback} if it has none.
   */
  default IpAddress advertisementSource(IpAddress fallback) {
    for (var subnet : link().subnets()) {
      if (subnet.address().isLinkLocal()) {
        return subnet.address();
      }
    }
    return fallback;
  }
}
