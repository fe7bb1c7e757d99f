package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServicePort;

/**
 * A test packet that shows whether traffic for an announced address can be passed between nodes. It
 * is a TCP segment or an empty UDP datagram from a reserved source address. This node sends it to
 * another node, whose nftables rules send it back, so that it arrives like a client's packet.
 * {@link ProbeRules} describes the steps.
 *
 * @param link the name of the interface on which this node sends the probe
 * @param via the MAC address of the node that sends the probe back
 * @param ttl the initial TTL, which tells the rules what kind of probe this is
 */
public record PathProbe(String link, MacAddress via, IpAddress address, ServicePort port, int ttl) {
  /**
   * The source address of IPv4 probes. Like the IPv6 address below, it is reserved for benchmarks
   * (RFC 2544 and RFC 5180), so no real client uses it.
   */
  private static final IpAddress IPV4_SOURCE = IpAddress.parse("198.19.255.254");

  private static final IpAddress IPV6_SOURCE = IpAddress.parse("2001:2::fffe");

  /**
   * Returns whether this probe is delivered to a pod, where it leaves a half-open TCP connection.
   * All other probes are dropped by Herald's nftables rules.
   */
  public boolean reachesPod() {
    return ttl == ProbeRules.REPLY_TTL;
  }

  /**
   * Returns whether this probe is a bare ACK. After an address has moved, nodes pass each other
   * packets of established connections, so the probes for that imitate such packets. A SYN could
   * pass a stateful firewall that drops the real packets.
   */
  public boolean isAck() {
    return ttl == ProbeRules.RING_TTL;
  }

  public static IpAddress source(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4_SOURCE : IPV6_SOURCE;
  }
}
