package io.herald.model.net;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Special-purpose addresses (RFC 6890), at which few or no clients can reach a Service. */
public enum SpecialAddresses {
  UNSPECIFIED(false, "stands for \"no address\"", "0.0.0.0/32", "::/128"),
  LOOPBACK(false, "means each host itself (loopback)", "127.0.0.0/8", "::1/128"),
  MULTICAST(false, "means a group of hosts (multicast)", "224.0.0.0/4", "ff00::/8"),
  BROADCAST(false, "means every host (broadcast)", "255.255.255.255/32"),
  MAPPED(false, "stands for an IPv4 address and is on no network", "::ffff:0:0/96"),
  /**
   * IPv6 link-local addresses. Nodes do not forward replies from such an address, so pods cannot be
   * reached at it.
   */
  IPV6_LINK_LOCAL(false, "is link-local: nodes do not forward its traffic", "fe80::/10"),
  /**
   * IPv4 link-local addresses, which hosts choose for themselves when no DHCP server answers. Linux
   * forwards their packets, so clients on the same LAN can reach a Service at one.
   */
  IPV4_LINK_LOCAL(true, "is link-local: routers do not forward its traffic", "169.254.0.0/16"),
  /**
   * Addresses that are reserved for examples in documentation. Isolated networks may use them
   * anyway, so a Service may have one.
   */
  DOCUMENTATION(
      true,
      "is for examples in documentation: most routers do not forward its traffic",
      "192.0.2.0/24",
      "198.51.100.0/24",
      "203.0.113.0/24",
      "2001:db8::/32",
      "3fff::/20"),
  /**
   * IPv4 addresses that IANA never assigns. Linux accepts them but other systems do not, so only
   * some clients can reach a Service at one.
   */
  RESERVED(true, "is reserved: many hosts refuse to talk to it", "0.0.0.0/8", "240.0.0.0/4");

  private final boolean usable;
  private final String meaning;
  private final List<IpRange> ranges;

  SpecialAddresses(boolean usable, String meaning, String... cidrs) {
    this.usable = usable;
    this.meaning = meaning;
    ranges = Stream.of(cidrs).map(SpecialAddresses::range).toList();
  }

  private static IpRange range(String cidr) {
    if (cidr.startsWith("::ffff:")) {
      // Build the range of IPv4-mapped addresses by hand, because IpRange.parse would convert its
      // address to IPv4.
      return new IpRange(
          new IpAddress(IpFamily.IPV6, 0, 0xffff_0000_0000L),
          new IpAddress(IpFamily.IPV6, 0, 0xffff_ffff_ffffL));
    }
    return IpRange.parse(cidr);
  }

  public static Optional<SpecialAddresses> of(IpAddress address) {
    return ofAll(new IpRange(address, address));
  }

  /** Returns the special purpose that all addresses of the range share, if there is one. */
  public static Optional<SpecialAddresses> ofAll(IpRange range) {
    return Stream.of(values())
        .filter(
            special ->
                special.ranges.stream()
                    .anyMatch(all -> all.contains(range.first()) && all.contains(range.last())))
        .findFirst();
  }

  /**
   * Returns the range without the addresses at which no client could reach a Service, such as
   * loopback and multicast addresses. The remaining parts are in ascending order.
   */
  public static List<IpRange> withoutUnusable(IpRange range) {
    List<IpRange> left = List.of(range);
    for (SpecialAddresses special : values()) {
      for (IpRange unusable : special.usable ? List.<IpRange>of() : special.ranges) {
        left = left.stream().flatMap(part -> part.without(unusable).stream()).toList();
      }
    }
    return left;
  }

  /** Returns whether at least some clients can reach a Service at an address of this kind. */
  public boolean isUsable() {
    return usable;
  }

  /**
   * Returns the end of a sentence whose subject is an address of this kind, such as "means every
   * host (broadcast)".
   */
  public String meaning() {
    return meaning;
  }
}
