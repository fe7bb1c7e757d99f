package io.herald.model.config;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings and the state of a pool whose addresses come from the LAN: IPv4 addresses from DHCP
 * leases, and IPv6 addresses from the prefix that a router advertises.
 *
 * @param state the current leases and prefix. When the pool is read from the API, these are the
 *     ones in its status
 */
public record PoolNetwork(Optional<Dhcp> dhcp, Optional<Prefix> prefix, NetworkState state) {
  /**
   * The value for a pool that has only fixed ranges, and so uses neither DHCP nor an advertised
   * IPv6 prefix.
   */
  public static final PoolNetwork NONE =
      new PoolNetwork(Optional.empty(), Optional.empty(), NetworkState.NONE);

  /**
   * The field {@code spec.dhcp} of an IPAddressPool, which makes the pool lease its IPv4 addresses
   * from a DHCP server.
   *
   * @param subnet the subnet in which to request leases; empty for the subnet of the nodes' own
   *     addresses
   * @param clusterId a text from which the leases' MAC addresses are derived, so that two clusters
   *     on one LAN use different ones. If it is empty, the UID of the Service {@code
   *     default/kubernetes} is used
   * @param releaseAfter how long a lease is kept after no Service uses it any more
   */
  public record Dhcp(
      Optional<Cidr> subnet, int maxLeases, String clusterId, Duration releaseAfter) {
    /**
     * The maximum number of DHCP leases in all pools together. It ensures that all leases fit into
     * one message between speakers.
     */
    public static final int MAX_LEASES = 256;

    public static final Dhcp DEFAULT = new Dhcp(Optional.empty(), 16, "", Duration.ofMinutes(10));
  }

  /**
   * The field {@code spec.ipv6Prefix} of an IPAddressPool, which makes the pool form its IPv6
   * addresses from fixed suffixes and the prefix that a router advertises.
   *
   * @param suffixes the last 64 bits of the pool's addresses, as ranges whose first 64 bits are
   *     zero
   * @param within the network that must contain the advertised prefix
   * @param link the interface on which to listen for router advertisements; empty for the one with
   *     the node's own address
   */
  public record Prefix(List<IpRange> suffixes, Cidr within, String link) {
    /**
     * The length of the IPv6 prefixes that a pool can use. Stateless address autoconfiguration
     * (SLAAC) works only with this length.
     */
    public static final int LENGTH = 64;

    public static final Cidr GLOBAL = Cidr.parse("2000::/3");

    /** Returns whether the last 64 bits of this address are among the pool's suffixes. */
    public boolean hasSuffixOf(IpAddress address) {
      var suffix = new IpAddress(address.family(), 0, address.low());
      return suffixes.stream().anyMatch(range -> range.contains(suffix));
    }

    /** Returns the /64 prefix that contains an IPv6 address. */
    public static Cidr of(IpAddress address) {
      return new Cidr(address, LENGTH).masked();
    }

    /** Returns the address in {@code prefix} that has the last 64 bits of {@code address}. */
    public static IpAddress move(IpAddress address, Cidr prefix) {
      return new IpAddress(IpFamily.IPV6, prefix.address().high(), address.low());
    }
  }

  public boolean isUsed() {
    return dhcp.isPresent() || prefix.isPresent();
  }

  /**
   * Returns whether the pool obtains its addresses of this family from the LAN: by DHCP for IPv4,
   * or from an advertised prefix for IPv6.
   */
  public boolean provides(IpFamily family) {
    return family == IpFamily.IPV4 ? dhcp.isPresent() : prefix.isPresent();
  }

  /**
   * Returns whether a BGP route with this prefix length could cover addresses that belong to other
   * hosts on the LAN. For DHCP leases that is true of anything shorter than /32. For IPv6 it is
   * true if the route would reach beyond one of the pool's ranges of suffixes.
   */
  public boolean isTooWide(IpFamily family, int length) {
    if (family == IpFamily.IPV4) {
      return dhcp.isPresent() && length < family.bits();
    }
    return prefix.stream()
        .flatMap(spec -> spec.suffixes().stream())
        .anyMatch(
            range ->
                !range.contains(new Cidr(range.first(), length).range().first())
                    || !range.contains(new Cidr(range.last(), length).range().last()));
  }

  /** Returns how many more DHCP leases the pool may request before it reaches its limit. */
  public int freeLeases() {
    return dhcp.map(spec -> Math.max(0, spec.maxLeases() - state.leases().size())).orElse(0);
  }

  /**
   * Returns the address that replaces {@code address} after the LAN was renumbered. For IPv4 this
   * is the current address of the DHCP lease that last had the given one. For IPv6 it has the
   * current prefix and the same last 64 bits, so the argument may also be a bare suffix such as
   * {@code ::10}.
   */
  public Optional<IpAddress> successorOf(IpAddress address) {
    if (address.isIpv4()) {
      return state.leases().stream()
          .filter(lease -> lease.previous().equals(Optional.of(address)))
          .flatMap(lease -> lease.address().stream())
          .findFirst();
    }
    return prefix
        .filter(spec -> spec.hasSuffixOf(address))
        .flatMap(spec -> state.prefix())
        .map(current -> Prefix.move(address, current));
  }

  public PoolNetwork withState(NetworkState next) {
    return new PoolNetwork(dhcp, prefix, next);
  }
}
