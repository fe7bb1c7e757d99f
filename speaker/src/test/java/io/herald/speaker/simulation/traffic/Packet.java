package io.herald.speaker.simulation.traffic;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import org.jspecify.annotations.Nullable;

/**
 * A client's packet.
 *
 * @param protocol the IP protocol number
 * @param socket the socket that has the packet's connection, or null for a datagram and for the
 *     first packet of a connection
 */
record Packet(int protocol, TcpConnection tuple, @Nullable PodSocket socket) {
  static final int SCTP = 132;

  static int protocolOf(ServicePort port) {
    return port.protocol().equals("SCTP") ? SCTP : Ports.protocolNumber(port);
  }

  /** Returns whether this is a TCP packet that opens a connection. */
  boolean isSyn() {
    return protocol == Flow.TCP && socket == null;
  }

  /** Returns whether this is a TCP packet from the middle of a connection. */
  boolean isTcpData() {
    return protocol == Flow.TCP && socket != null;
  }

  IpAddress address() {
    return tuple.destination();
  }

  boolean goesTo(ServicePort port) {
    return port.port() == tuple.destinationPort() && protocolOf(port) == protocol;
  }
}
