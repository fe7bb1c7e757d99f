package io.herald.actors.protocol;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Claim;
import java.util.List;
import java.util.Optional;

/** The messages that speakers send to the allocator. */
public interface AllocatorCommand {

  /**
   * Tells the allocator that a node announces some addresses, so that the plan can follow a
   * takeover.
   *
   * @param claims the node and the epoch for each address; at least one
   */
  record Announced(List<Claim> claims) implements AllocatorCommand {

    public Announced {
      if (claims.isEmpty()) {
        throw new IllegalArgumentException("no claim");
      }
      claims = List.copyOf(claims);
    }
  }

  /**
   * Tells the allocator that a host on the LAN that is not a speaker of this cluster uses a Service
   * address.
   *
   * @param node the node that found the other host
   * @param mac the other host's MAC address
   * @param announced whether this node or the previous owner had already announced the address, in
   *     which case the node keeps and defends it. Otherwise the node does not begin to announce it,
   *     and the allocator withholds it from all Services
   */
  record Conflict(IpAddress address, String node, String link, MacAddress mac, boolean announced)
      implements AllocatorCommand {}

  /**
   * A speaker's reply to a {@link ProbeRequest}, which says whether another host on the LAN still
   * answers ARP or NDP for an address.
   *
   * @param round the number from the request
   * @param holder the MAC address of the host that answered; empty if no host answered although the
   *     interface works
   */
  record AddressProbed(
      IpAddress address, String node, String link, long round, Optional<MacAddress> holder)
      implements AllocatorCommand {}
}
