package io.herald.packets.frame;

import static io.herald.packets.frame.IpFrames.IPV4_HEADER_LENGTH;
import static io.herald.packets.frame.IpFrames.IPV6_HEADER_LENGTH;
import static io.herald.packets.frame.IpFrames.TYPE_IPV4;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP segment without data (RFC 9293), together with the IP packet and the Ethernet frame that
 * carry it.
 *
 * @param hopLimit the IPv6 hop limit or the IPv4 TTL
 */
public record TcpSegment(
    Endpoint source,
    Endpoint destination,
    int sequence,
    int acknowledgment,
    int flags,
    int hopLimit) {

  public static final int SYN = 0x02;
  public static final int RST = 0x04;
  public static final int PSH = 0x08;
  public static final int ACK = 0x10;

  private static final int TCP = 6;

  private static final int TCP_HEADER_LENGTH = 20;

  private static final int TCP_CHECKSUM_OFFSET = 16;

  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final int DEFAULT_HOP_LIMIT = 64;
  private static final int WINDOW = 64240;

  /**
   * The maximum segment size option that every SYN carries, because firewalls may drop a SYN
   * without one. Segments of 1,220 bytes fit every IPv6 link.
   */
  private static final int MSS_OPTION = 0x0204_0000 | 1220;

  public TcpSegment {
    if (source.address().family() != destination.address().family()) {
      throw new IllegalArgumentException(source + " cannot reach " + destination);
    }
  }

  public static TcpSegment syn(Endpoint source, Endpoint destination, int sequence) {
    return new TcpSegment(source, destination, sequence, 0, SYN, DEFAULT_HOP_LIMIT);
  }

  /**
   * Returns a bare ACK. A kernel that does not know the connection answers it with a reset, even if
   * the server's accept queue is full.
   */
  public static TcpSegment ack(
      Endpoint source, Endpoint destination, int sequence, int acknowledgment) {
    return new TcpSegment(source, destination, sequence, acknowledgment, ACK, DEFAULT_HOP_LIMIT);
  }

  /**
   * Returns a reset (RST). The destination accepts it only if {@code sequence} is the next sequence
   * number that it expects.
   */
  public static TcpSegment reset(Endpoint source, Endpoint destination, int sequence) {
    return new TcpSegment(source, destination, sequence, 0, RST, DEFAULT_HOP_LIMIT);
  }

  /**
   * Returns whether, of the flags SYN, RST and ACK, exactly those in the bit mask {@code wanted}
   * are set. For example, {@code SYN | ACK} tests for a SYN-ACK.
   */
  public boolean hasFlags(int wanted) {
    return (flags & (SYN | RST | ACK)) == wanted;
  }

  /** Returns the bytes of the whole Ethernet frame, with the IP and TCP checksums filled in. */
  public byte[] encode() {
    boolean hasMss = (flags & SYN) != 0;
    ByteBuffer out = ByteBuffer.allocate(TCP_HEADER_LENGTH + (hasMss ? Integer.BYTES : 0));
    out.putShort((short) source.port()).putShort((short) destination.port());
    out.putInt(sequence).putInt(acknowledgment);
    out.put((byte) ((out.capacity() / 4) << 4))
        .put((byte) flags)
        .putShort((short) WINDOW)
        .putInt(0);
    if (hasMss) {
      out.putInt(MSS_OPTION);
    }
    return IpFrames.encode(source, destination, hopLimit, TCP, out.array(), TCP_CHECKSUM_OFFSET);
  }

  /**
   * Decodes the Ethernet, IP and TCP headers of a captured frame. Checksums are not verified,
   * because with checksum offloading the frames from virtual interfaces carry incomplete ones. As
   * in {@link EthernetFrame#decode}, a frame with a VLAN tag other than a priority tag is rejected.
   *
   * @return the segment, or {@code null} unless the frame has a complete TCP header directly after
   *     the IP header
   */
  public static @Nullable TcpSegment decode(byte[] bytes) {
    if (bytes.length < EthernetFrame.HEADER_LENGTH) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    MacAddress to = Octets.mac(in);
    MacAddress from = Octets.mac(in);
    IpHeader ip =
        switch (EthernetFrame.etherType(in)) {
          case TYPE_IPV4 -> ipv4(in);
          case EthernetFrame.TYPE_IPV6 -> ipv6(in);
          default -> null;
        };
    if (ip == null || from.isMulticast() || in.remaining() < TCP_HEADER_LENGTH) {
      return null;
    }
    Endpoint source = new Endpoint(from, ip.source(), Octets.uint16(in));
    Endpoint destination = new Endpoint(to, ip.destination(), Octets.uint16(in));
    int sequence = in.getInt();
    int acknowledgment = in.getInt();
    int flags = Octets.uint16(in) & 0xff;
    return new TcpSegment(source, destination, sequence, acknowledgment, flags, ip.hopLimit());
  }

  private record IpHeader(IpAddress source, IpAddress destination, int hopLimit) {}

  private static @Nullable IpHeader ipv4(ByteBuffer in) {
    if (in.remaining() < IPV4_HEADER_LENGTH) {
      return null;
    }
    int first = in.getInt() >>> 24;
    int optionsLength = 4 * (first & 0x0f) - IPV4_HEADER_LENGTH;
    int fragmentOffset = in.getInt() & FRAGMENT_OFFSET;
    int ttl = Octets.uint8(in);
    int protocol = Octets.uint8(in);
    in.getShort(); // Skip the header checksum.
    IpHeader header = new IpHeader(Octets.ipv4(in), Octets.ipv4(in), ttl);
    if (first >>> 4 != 4
        || protocol != TCP
        || fragmentOffset != 0
        || optionsLength < 0
        || optionsLength > in.remaining()) {
      return null;
    }
    in.position(in.position() + optionsLength);
    return header;
  }

  private static @Nullable IpHeader ipv6(ByteBuffer in) {
    if (in.remaining() < IPV6_HEADER_LENGTH || in.getInt() >>> 28 != 6) {
      return null;
    }
    in.getShort(); // Skip the payload length.
    int nextHeader = Octets.uint8(in);
    int hopLimit = Octets.uint8(in);
    return nextHeader == TCP ? new IpHeader(Octets.ipv6(in), Octets.ipv6(in), hopLimit) : null;
  }
}
