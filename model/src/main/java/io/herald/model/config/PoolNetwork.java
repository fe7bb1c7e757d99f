package io.herald.model.config;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The addresses that a pool gets from the network. {@code pools/DESIGN.md} explains how.
 *
 * @param state what is known of the network; at first, this is what the pool's status records
 */
public record PoolNetwork(Optional<Dhcp> dhcp, Optional<Prefix> prefix, NetworkState state) {
  /** The value for a pool that has only fixed ranges. */
  public static final PoolNetwork NONE =
      new PoolNetwork(Optional.empty(), Optional.empty(), NetworkState.NONE);

  /**
   * The field {@code spec.dhcp}.
   *
   * @param subnet empty for the subnet of the nodes' own addresses
   * @param clusterId what distinguishes this cluster's MAC addresses; empty to derive it
   * @param releaseAfter how long a lease without a Service is kept
   */
  public record Dhcp(
      Optional<Cidr> subnet, int maxLeases, String clusterId, Duration releaseAfter) {
    /** The limit for all pools together, so that the leases fit into one message. */
    public static final int MAX_LEASES = 256;

    public static final Dhcp DEFAULT = new Dhcp(Optional.empty(), 16, "", Duration.ofMinutes(10));
  }

  /**
   * The field {@code spec.ipv6Prefix}.
   *
   * @param suffixes ranges whose first 64 bits are zero
   * @param within the network that must contain the prefix
   * @param link the interface to listen on; empty for the one with the node's own address
   */
  public record Prefix(List<IpRange> suffixes, Cidr within, String link) {
    /** Hosts configure their addresses only from prefixes of this length. */
    public static final int LENGTH = 64;

    public static final Cidr GLOBAL = Cidr.parse("2000::/3");

    /** Whether the pool lists the last 64 bits of this address. */
    public boolean hasSuffixOf(IpAddress address) {
      var suffix = new IpAddress(address.family(), 0, address.low());
      return suffixes.stream().anyMatch(range -> range.contains(suffix));
    }

    /** Returns the prefix of an IPv6 address. */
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

  /** Whether the pool's addresses of this family come from the network. */
  public boolean provides(IpFamily family) {
    return family == IpFamily.IPV4 ? dhcp.isPresent() : prefix.isPresent();
  }

  /** Whether a route of this length could cover addresses of other hosts on the network. */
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

  /** The number of further leases that the pool may ask for. */
  public int freeLeases() {
    return dhcp.map(spec -> Math.max(0, spec.maxLeases() - state.leases().size())).orElse(0);
  }

  /** Returns the current address for a suffix, or for an address from before a renumbering. */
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
