package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServicePort;

/**
 * A TCP SYN or an empty UDP datagram for an announced address, from an address that is not this
 * node's. Another node returns it, so that it arrives like a client's packet. See {@link
 * ProbeRules}.
 *
 * @param link the interface of this node to send it on
 * @param via the MAC address of the node that returns it
 */
public record PathProbe(String link, MacAddress via, IpAddress address, ServicePort port, int ttl) {
  /** These are reserved for benchmarks by RFC 2544 and RFC 5180. */
  private static final IpAddress IPV4_SOURCE = IpAddress.parse("198.19.255.254");

  private static final IpAddress IPV6_SOURCE = IpAddress.parse("2001:2::fffe");

  /** Whether it goes on to a pod, and so leaves a half-open connection. */
  public boolean reachesPod() {
    return ttl == ProbeRules.REPLY_TTL;
  }

  /** The source address of probes. */
  public static IpAddress source(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4_SOURCE : IPV6_SOURCE;
  }
}
