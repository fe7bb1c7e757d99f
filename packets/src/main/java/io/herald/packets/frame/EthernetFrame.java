package io.herald.packets.frame;

import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An Ethernet II frame with a payload that Herald sends or reads.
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

    /** The number of bytes that {@link #encode} writes. */
    int length();

    /** Writes the payload at the buffer's position. */
    void encode(ByteBuffer out);
  }

  static final int TYPE_ARP = 0x0806;
  static final int TYPE_IPV6 = 0x86dd;
  private static final int TYPE_VLAN = 0x8100;
  static final int HEADER_LENGTH = 14;
  private static final int TAG_LENGTH = 4;

  /** Returns this frame addressed to one host. RFC 6085 allows that for multicast packets too. */
  public EthernetFrame to(MacAddress station) {
    return new EthernetFrame(station, source, payload);
  }

  /** Returns this frame with another Ethernet source. The payload does not change. */
  public EthernetFrame from(MacAddress station) {
    return new EthernetFrame(destination, station, payload);
  }

  /** The frame's bytes in transmission order, without padding or checksum. */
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
   * Reads a captured frame.
   *
   * <p>A frame with a VLAN tag belongs to the VLAN's own interface and is ignored here. Only the
   * priority tag with VLAN identifier 0, which means "no VLAN" (IEEE 802.1Q, 9.6), is skipped.
   *
   * @param bytes the frame from its destination address on; padding behind the payload is allowed
   * @return {@code null} when the frame is truncated, malformed or of no concern to us
   */
  public static @Nullable EthernetFrame decode(byte[] bytes) {
    if (bytes.length < HEADER_LENGTH) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    MacAddress destination = Octets.mac(in);
    MacAddress source = Octets.mac(in);
    int type = etherType(in);
    // A multicast address is not a valid source (IEEE 802.3, 3.2.3).
    Payload payload = source.isMulticast() ? null : decode(type, in);
    return payload == null ? null : new EthernetFrame(destination, source, payload);
  }

  /** Reads the type field, skipping a priority tag. */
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
