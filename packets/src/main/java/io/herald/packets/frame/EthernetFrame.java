package io.herald.packets.frame;

import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An Ethernet II frame that carries an ARP packet, an NDP message or a multicast listener report.
 * The numbers in this layout are lengths in bytes:
 *
 * <pre>
 *   6  destination
 *   6  source
 *   2  type: 0x0806 ARP, 0x86dd IPv6
 *   n  payload; short frames may be padded behind it
 * </pre>
 */
public record EthernetFrame(MacAddress destination, MacAddress source, Payload payload) {

  public sealed interface Payload
      permits ArpPacket, NeighborSolicitation, NeighborAdvertisement, MulticastListenerReport {

    default int etherType() {
      return TYPE_IPV6;
    }

    /** Returns the number of bytes that {@link #encode} writes. */
    int length();

    void encode(ByteBuffer out);
  }

  public static final int TYPE_ARP = 0x0806;
  static final int TYPE_IPV6 = 0x86dd;
  private static final int TYPE_VLAN = 0x8100;
  public static final int HEADER_LENGTH = 14;
  private static final int TAG_LENGTH = 4;

  /**
   * Returns a copy of this frame with {@code station} as its Ethernet destination. RFC 6085 allows
   * such a unicast frame even if it carries an IPv6 multicast packet.
   */
  public EthernetFrame to(MacAddress station) {
    return new EthernetFrame(station, source, payload);
  }

  /**
   * Returns a copy of this frame with {@code station} as its Ethernet source. The MAC addresses in
   * the payload do not change.
   */
  public EthernetFrame from(MacAddress station) {
    return new EthernetFrame(destination, station, payload);
  }

  /** Returns the frame's bytes in transmission order, without padding or frame check sequence. */
  public byte[] encode() {
    byte[] bytes = new byte[HEADER_LENGTH + payload.length()];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    Octets.put(out, destination);
    Octets.put(out, source);
    out.putShort((short) payload.etherType());
    payload.encode(out);
    return bytes;
  }

  /**
   * Decodes a captured ARP or NDP frame.
   *
   * <p>A frame with a VLAN tag is rejected, because it is handled on the VLAN's own interface. The
   * exception is a priority tag, whose VLAN identifier 0 means "no VLAN" (IEEE 802.1Q, 9.6).
   *
   * @param bytes the frame, starting with its destination address; padding after the payload is
   *     allowed
   * @return the frame, or {@code null} if it is truncated or malformed, or is not an ARP packet, a
   *     neighbor solicitation or a neighbor advertisement
   */
  public static @Nullable EthernetFrame decode(byte[] bytes) {
    if (bytes.length < HEADER_LENGTH) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    MacAddress destination = Octets.mac(in);
    MacAddress source = Octets.mac(in);
    int type = etherType(in);
    // Reject a frame whose source is a multicast address, which IEEE 802.3, 3.2.3 forbids.
    Payload payload = source.isMulticast() ? null : decode(type, in);
    return payload == null ? null : new EthernetFrame(destination, source, payload);
  }

  /**
   * Reads the EtherType field. If the frame has a priority tag (a VLAN tag with identifier 0),
   * returns the EtherType that follows the tag.
   */
  static int etherType(ByteBuffer in) {
    int type = Octets.uint16(in);
    if (type == TYPE_VLAN && in.remaining() >= TAG_LENGTH && (in.getShort() & 0x0fff) == 0) {
      return Octets.uint16(in);
    }
    return type;
  }

  private static @Nullable Payload decode(int type, ByteBuffer in) {
    return switch (type) {
      case TYPE_ARP -> ArpPacket.decode(in);
      case TYPE_IPV6 -> NeighborDiscovery.decode(in);
      default -> null;
    };
  }
}
