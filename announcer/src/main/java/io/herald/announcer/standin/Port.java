package io.herald.announcer.standin;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;

/** A network interface of this node that can send frames. */
public interface Port {

  /** The interface's current state. */
  Link link();

  /**
   * Sends one frame. Frames sent without a carrier are lost silently.
   *
   * @return whether the kernel accepted it
   */
  boolean send(byte[] frame);

  /** The interface's name. */
  default String name() {
    return link().name();
  }

  /** The source MAC address of our frames. */
  default MacAddress mac() {
    return link().mac();
  }

  /** Whether the address can be announced here now. */
  default boolean isReadyFor(IpAddress address) {
    Link link = link();
    return link.carrier() && link.supportsFamily(address.family());
  }

  /** The source of neighbor advertisements: the link-local address, else {@code fallback}. */
  default IpAddress advertisementSource(IpAddress fallback) {
    for (var subnet : link().subnets()) {
      if (subnet.address().isLinkLocal()) {
        return subnet.address();
      }
    }
    return fallback;
  }
}
