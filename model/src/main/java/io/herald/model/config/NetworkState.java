package io.herald.model.config;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The DHCP leases and the IPv6 prefix that a pool has obtained from the LAN. They are stored in the
 * pool's status, so that they survive a restart of all nodes.
 *
 * @param subnet the IPv4 subnet in which the leases are requested
 * @param prefix the prefix from router advertisements in which the pool's IPv6 addresses currently
 *     are
 */
public record NetworkState(Optional<Cidr> subnet, List<DhcpLease> leases, Optional<Cidr> prefix) {
  public static final NetworkState NONE =
      new NetworkState(Optional.empty(), List.of(), Optional.empty());

  public NetworkState {
    leases = List.copyOf(leases);
  }

  public Optional<DhcpLease> leaseOf(IpAddress address) {
    return leases.stream()
        .filter(lease -> lease.address().equals(Optional.of(address)))
        .findFirst();
  }
}
