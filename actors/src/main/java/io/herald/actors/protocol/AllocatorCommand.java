package io.herald.actors.protocol;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Claim;
import java.util.List;
import java.util.Optional;

/** Messages to the allocator. */
public interface AllocatorCommand {

  /**
   * A node announces addresses.
   *
   * @param claims one for each address, at least one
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
   * A host that is not a speaker of this cluster uses an address.
   *
   * @param announced whether the address was announced already, here or by the previous owner, and
   *     is defended. Otherwise it was found before the first announcement, which is then cancelled,
   *     and no Service may get it
   */
  record Conflict(IpAddress address, String node, String link, MacAddress mac, boolean announced)
      implements AllocatorCommand {}

  /**
   * The reply to a {@link ProbeRequest}.
   *
   * @param holder the host that answered; empty if none did although the interface works
   */
  record AddressProbed(
      IpAddress address, String node, String link, long round, Optional<MacAddress> holder)
      implements AllocatorCommand {}
}
