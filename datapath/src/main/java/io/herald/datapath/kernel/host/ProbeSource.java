package io.herald.datapath.kernel.host;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;

/** The reserved addresses from which Herald's probes between nodes are sent. */
public final class ProbeSource {
  /**
   * The source address of IPv4 probes. Like the IPv6 address below, it is reserved for benchmarks
   * (RFC 2544 and RFC 5180), so no real client uses it.
   */
  private static final IpAddress IPV4_SOURCE = IpAddress.parse("198.19.255.254");

  private static final IpAddress IPV6_SOURCE = IpAddress.parse("2001:2::fffe");

  private ProbeSource() {}

  public static IpAddress of(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4_SOURCE : IPV6_SOURCE;
  }
}
