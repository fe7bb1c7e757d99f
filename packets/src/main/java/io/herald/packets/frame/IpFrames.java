package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;

/** Builds Ethernet frames that carry a TCP, UDP or ICMPv6 message in an IPv4 or IPv6 packet. */
public final class IpFrames {
  static final int TYPE_IPV4 = 0x0800;
  static final int IPV4_HEADER_LENGTH = 20;
  static final int IPV6_HEADER_LENGTH = 40;
  private static final int IPV4_CHECKSUM_OFFSET = 10;
  private static final int DONT_FRAGMENT = 0x4000;
  private static final int UDP = 17;
  private static final int UDP_HEADER_LENGTH = 8;
  private static final int UDP_CHECKSUM_OFFSET = 6;

  private static final int ICMPV6 = 58;
  private static final int ICMP_CHECKSUM_OFFSET = 2;
  private static final Endpoint ALL_ROUTERS =
      new Endpoint(new MacAddress(0x3333_0000_0002L), IpAddress.parse("ff02::2"), 0);

  private IpFrames() {}

  /**
   * Builds the frame of a router solicitation that includes the sender's link-layer address (RFC
   * 4861, 4.1).
   */
  public static byte[] routerSolicitation(MacAddress mac, IpAddress linkLocal) {
    byte[] header = {(byte) 133, 0, 0, 0, 0, 0, 0, 0};
    byte[] message =
        ByteBuffer.allocate(16).put(header).put((byte) 1).put((byte) 1).put(mac.toBytes()).array();
    return encode(
        new Endpoint(mac, linkLocal, 0), ALL_ROUTERS, 255, ICMPV6, message, ICMP_CHECKSUM_OFFSET);
  }

  public static byte[] emptyDatagram(Endpoint source, Endpoint destination, int hopLimit) {
    return datagram(source, destination, hopLimit, new byte[0]);
  }

  /**
   * Builds the frame of a UDP datagram. The length of {@code data} must be even, because the
   * checksum is computed over whole 16-bit words.
   */
  public static byte[] datagram(Endpoint source, Endpoint destination, int hopLimit, byte[] data) {
    ByteBuffer udp = ByteBuffer.allocate(UDP_HEADER_LENGTH + data.length);
    udp.putShort((short) source.port())
        .putShort((short) destination.port())
        .putShort((short) udp.capacity())
        .put(UDP_HEADER_LENGTH, data);
    return encode(source, destination, hopLimit, UDP, udp.array(), UDP_CHECKSUM_OFFSET);
  }

  static byte[] encode(
      Endpoint source,
      Endpoint destination,
      int hopLimit,
      int protocol,
      byte[] payload,
      int checksumOffset) {
    boolean ipv4 = source.address().isIpv4();
    int ip = EthernetFrame.HEADER_LENGTH;
    int transport = ip + (ipv4 ? IPV4_HEADER_LENGTH : IPV6_HEADER_LENGTH);
    ByteBuffer out = ByteBuffer.allocate(transport + payload.length);
    Octets.put(out, destination.mac());
    Octets.put(out, source.mac());
    if (ipv4) {
      out.putShort((short) TYPE_IPV4).putInt(0x45 << 24 | (IPV4_HEADER_LENGTH + payload.length));
      out.putInt(DONT_FRAGMENT).put((byte) hopLimit).put((byte) protocol).putShort((short) 0);
    } else {
      out.putShort((short) EthernetFrame.TYPE_IPV6).putInt(6 << 28);
      out.putShort((short) payload.length).put((byte) protocol).put((byte) hopLimit);
    }
    int addresses = out.position();
    Octets.put(out, source.address());
    Octets.put(out, destination.address());
    out.put(payload);
    if (ipv4) {
      out.putShort(ip + IPV4_CHECKSUM_OFFSET, checksum(out, ip, transport, 0));
    }
    // Compute the transport checksum over the payload and the pseudo-header, which consists of the
    // two IP addresses, the protocol number and the payload length.
    short checksum = checksum(out, addresses, out.capacity(), protocol + payload.length);
    // Write a UDP checksum of zero as 0xffff, because in UDP zero means that there is no checksum.
    out.putShort(transport + checksumOffset, checksum == 0 && protocol == UDP ? -1 : checksum);
    return out.array();
  }

  private static short checksum(ByteBuffer buffer, int from, int to, int initial) {
    int sum = initial;
    for (int i = from; i < to; i += 2) {
      sum += buffer.getShort(i) & 0xffff;
    }
    sum = (sum >>> 16) + (sum & 0xffff);
    return (short) ~(sum + (sum >>> 16));
  }
}
