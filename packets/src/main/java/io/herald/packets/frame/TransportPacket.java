package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/**
 * The headers of a captured TCP, UDP or SCTP packet.
 *
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 * @param flags the TCP flags, or 0 for the other protocols
 * @param content a hash of a UDP datagram's length and first bytes, which address translation does
 *     not change; 0 for the other protocols
 */
public record TransportPacket(
    String protocol,
    IpAddress source,
    int sourcePort,
    IpAddress destination,
    int destinationPort,
    int hopLimit,
    int flags,
    int content) {
  /** The length of the header that libpcap puts before the packets of the device {@code any}. */
  public static final int COOKED_HEADER_LENGTH = 16;

  private static final Map<Integer, String> PROTOCOLS = Map.of(6, "TCP", 17, "UDP", 132, "SCTP");
  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final int TCP_FLAGS_OFFSET = 13;
  private static final int UDP_HEADER_LENGTH = 8;
  private static final int HASHED_BYTES = 64;

  /**
   * Decodes a frame whose link-layer header has the given length and ends with the EtherType. The
   * result is empty for other protocols, truncated headers, and all fragments but the first.
   */
  public static Optional<TransportPacket> decode(byte[] frame, int headerLength) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    try {
      return switch (Octets.uint16(in.position(headerLength - Short.BYTES))) {
        case IpFrames.TYPE_IPV4 -> ipv4(in.slice());
        case EthernetFrame.TYPE_IPV6 -> ipv6(in.slice());
        default -> Optional.empty();
      };
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private static Optional<TransportPacket> ipv4(ByteBuffer in) {
    if ((Octets.uint16(in.position(6)) & FRAGMENT_OFFSET) != 0) {
      return Optional.empty();
    }
    int ttl = Octets.uint8(in);
    int protocol = Octets.uint8(in);
    IpAddress source = Octets.ipv4(in.position(12));
    IpAddress destination = Octets.ipv4(in);
    return transport(in.position(4 * (in.get(0) & 0x0f)), protocol, source, destination, ttl);
  }

  private static Optional<TransportPacket> ipv6(ByteBuffer in) {
    int protocol = Octets.uint8(in.position(6));
    int hopLimit = Octets.uint8(in);
    IpAddress source = Octets.ipv6(in);
    IpAddress destination = Octets.ipv6(in);
    return transport(in, protocol, source, destination, hopLimit);
  }

  private static Optional<TransportPacket> transport(
      ByteBuffer rest, int number, IpAddress source, IpAddress destination, int hopLimit) {
    ByteBuffer in = rest.slice();
    return Optional.ofNullable(PROTOCOLS.get(number))
        .map(
            protocol ->
                new TransportPacket(
                    protocol,
                    source,
                    Octets.uint16(in),
                    destination,
                    Octets.uint16(in),
                    hopLimit,
                    protocol.equals("TCP") ? in.get(TCP_FLAGS_OFFSET) & 0xff : 0,
                    protocol.equals("UDP") ? content(in) : 0));
  }

  private static int content(ByteBuffer udp) {
    int length = Octets.uint16(udp);
    // The length field bounds the bytes, because Ethernet pads short frames.
    int end = Math.min(Math.min(length, udp.limit()), UDP_HEADER_LENGTH + HASHED_BYTES);
    return 31 * length + udp.slice(UDP_HEADER_LENGTH, end - UDP_HEADER_LENGTH).hashCode();
  }
}
