package io.herald.datapath.connections.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;

/**
 * A test packet that shows whether traffic for an announced address can be passed between nodes. It
 * is a TCP segment or an empty UDP datagram from a reserved source address. This node sends it to
 * another node, whose nftables rules send it back, so that it arrives like a client's packet.
 * {@code ProbeRules} describes the steps.
 *
 * @param link the name of the interface on which this node sends the probe
 * @param via the MAC address of the node that sends the probe back
 * @param ttl the initial TTL, which tells the rules what kind of probe this is
 */
public record PathProbe(String link, MacAddress via, IpAddress address, ServicePort port, int ttl) {
  public static final int PATH_TTL = 44;
  static final int REPLY_TTL = 40;
  static final int RING_TTL = 60;

  /**
   * The destination port of the probes that test to which nodes packets can be passed. A node
   * without Herald's nftables rules would hand such a probe to kube-proxy, so the port is one that
   * Services are unlikely to use.
   */
  static final ServicePort RING_PORT = new ServicePort(Ports.TCP, 1);

  /**
   * Returns whether this probe is delivered to a pod, where it leaves a half-open TCP connection.
   * All other probes are dropped by Herald's nftables rules.
   */
  public boolean reachesPod() {
    return ttl == REPLY_TTL;
  }

  /**
   * Returns whether this probe is a bare ACK. After an address has moved, nodes pass each other
   * packets of established connections, so the probes for that imitate such packets. A SYN could
   * pass a stateful firewall that drops the real packets.
   */
  public boolean isAck() {
    return ttl == RING_TTL;
  }
}
