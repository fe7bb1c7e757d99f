package io.herald.packets.link;

import com.sun.jna.LastErrorException;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.ProbeTarget;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.TcpSegment;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends single TCP SYNs and bare ACKs through a raw IP socket, so that the kernel routes and tracks
 * them like any packet of this node. No TCP socket belongs to such a SYN. The kernel therefore
 * answers the SYN-ACK with a reset, and the server never accepts a connection. Thread-safe.
 */
public final class RawSyns {

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int IPPROTO_RAW = 255;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int SOCKADDR_LENGTH = 28;
  private static final int IPV4_ADDRESS_OFFSET = 4;
  private static final int IPV6_ADDRESS_OFFSET = 8;

  /**
   * The lowest source port of the segments. Their ports are used in turn, and lie just above those
   * of the forwarding check, so that the two do not overlap.
   */
  private static final int FIRST_PORT = ProbeTarget.LAST_SOURCE_PORT + 1;

  private static final int LAST_PORT = 65535;

  private int sourcePort = FIRST_PORT;

  /**
   * Sends a SYN or a bare ACK from a new port, without blocking. The result is empty if there is no
   * route, or a firewall refuses it.
   */
  public synchronized Optional<TcpConnection> send(
      IpAddress destination, int port, boolean bareAck) {
    sourcePort = sourcePort == LAST_PORT ? FIRST_PORT : sourcePort + 1;
    try {
      Optional<TcpConnection> connection =
          KernelRoutes.Lookup.KERNEL
              .sourceTowards(destination)
              .map(source -> new TcpConnection(source, sourcePort, destination, port));
      connection.ifPresent(each -> send(each, bareAck));
      return connection;
    } catch (IOException | LastErrorException e) {
      return Optional.empty();
    }
  }

  private static void send(TcpConnection connection, boolean bareAck) {
    IpAddress destination = connection.destination();
    var from = new Endpoint(MacAddress.ZERO, connection.source(), connection.sourcePort());
    var to = new Endpoint(MacAddress.ZERO, destination, connection.destinationPort());
    var random = ThreadLocalRandom.current();
    TcpSegment segment =
        bareAck
            ? TcpSegment.ack(from, to, random.nextInt(), random.nextInt())
            : TcpSegment.syn(from, to, random.nextInt());
    byte[] frame = segment.encode();
    byte[] packet = Arrays.copyOfRange(frame, EthernetFrame.HEADER_LENGTH, frame.length);
    int family = destination.isIpv4() ? AF_INET : AF_INET6;
    ByteBuffer address = ByteBuffer.allocate(SOCKADDR_LENGTH).order(ByteOrder.nativeOrder());
    address
        .putShort((short) family)
        .put(
            destination.isIpv4() ? IPV4_ADDRESS_OFFSET : IPV6_ADDRESS_OFFSET,
            destination.toBytes());
    int fd = Libc.socket(family, Libc.SOCK_RAW | Libc.SOCK_CLOEXEC, IPPROTO_RAW);
    try {
      Libc.sendto(fd, packet, packet.length, MSG_DONTWAIT, address.array(), SOCKADDR_LENGTH);
    } finally {
      Libc.close(fd);
    }
  }
}
