package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A Version 2 Multicast Listener Report (RFC 3810, 5.2) with its IPv6 header. It requests that
 * routers and snooping switches deliver the listed multicast groups to the sender. Herald only
 * sends such reports, so there is no decoder. The numbers in this layout are lengths in bytes:
 *
 * <pre>
 *  40  IPv6 header, hop limit 1
 *   8  hop-by-hop options: router alert (RFC 2711)
 *   1  type: 143
 *   1  code: 0
 *   2  checksum
 *   2  reserved
 *   2  number of records
 *  20  each record: type 4 (change to exclude mode), no auxiliary data, no sources, the group
 * </pre>
 *
 * @param source the sender's link-local address
 * @param groups at most {@link #MAX_GROUPS} groups
 */
public record MulticastListenerReport(IpAddress source, List<IpAddress> groups)
    implements EthernetFrame.Payload {

  /**
   * The largest number of groups in one report. Such a report fits into an MTU of 1,500 bytes with
   * room to spare.
   */
  public static final int MAX_GROUPS = 64;

  private static final IpAddress ALL_MLDV2_ROUTERS =
      new IpAddress(IpFamily.IPV6, 0xff02_0000_0000_0000L, 0x16);
  private static final int IPV6_HEADER_LENGTH = 40;
  private static final int HOP_BY_HOP_LENGTH = 8;
  private static final int MESSAGE_LENGTH = 8;
  private static final int RECORD_LENGTH = 20;

  /**
   * The eight bytes of the IPv6 hop-by-hop options header that MLD requires: next header ICMPv6
   * (0x3a), extension length 0, the router alert option (type 5, length 2, value 0 for MLD), and
   * two bytes of padding.
   */
  private static final long ROUTER_ALERT = 0x3a00_0502_0000_0100L;

  public MulticastListenerReport {
    groups = List.copyOf(groups);
    if (groups.size() > MAX_GROUPS) {
      throw new IllegalArgumentException("too many groups for one report: " + groups.size());
    }
  }

  public static EthernetFrame of(MacAddress sender, IpAddress source, List<IpAddress> groups) {
    return new EthernetFrame(
        NeighborDiscovery.multicastMac(ALL_MLDV2_ROUTERS),
        sender,
        new MulticastListenerReport(source, groups));
  }

  @Override
  public int length() {
    return IPV6_HEADER_LENGTH + HOP_BY_HOP_LENGTH + MESSAGE_LENGTH + groups.size() * RECORD_LENGTH;
  }

  @Override
  public void encode(ByteBuffer out) {
    int messageLength = length() - IPV6_HEADER_LENGTH - HOP_BY_HOP_LENGTH;
    out.putInt(6 << 28).putShort((short) (HOP_BY_HOP_LENGTH + messageLength)).putShort((short) 1);
    Octets.put(out, source);
    Octets.put(out, ALL_MLDV2_ROUTERS);
    out.putLong(ROUTER_ALERT);
    int message = out.position();
    out.putInt(143 << 24).putShort((short) 0).putShort((short) groups.size());
    for (IpAddress group : groups) {
      out.putInt(4 << 24);
      Octets.put(out, group);
    }
    NeighborDiscovery.putChecksum(out, message, messageLength, source, ALL_MLDV2_ROUTERS);
  }
}
