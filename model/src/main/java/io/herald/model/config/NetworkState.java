package io.herald.model.config;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * What a pool has got from the network. The pool's status stores it.
 *
 * @param subnet the IPv4 subnet in which leases are requested
 * @param prefix the IPv6 prefix that the pool follows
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
