package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A Neighbor Advertisement (RFC 4861, 4.4) with its IPv6 header. It states that the address {@code
 * target} is at the MAC address {@code targetLinkLayer}.
 *
 * @param destination the address of the host that sent the solicitation, or the all-nodes group
 * @param router the R flag: the sender is a router
 * @param solicited the S flag: the advertisement answers a solicitation from {@code destination}
 * @param override the O flag: the receiver is to replace the MAC address that it has cached
 */
public record NeighborAdvertisement(
    IpAddress source,
    IpAddress destination,
    boolean router,
    boolean solicited,
    boolean override,
    IpAddress target,
    @Nullable MacAddress targetLinkLayer)
    implements EthernetFrame.Payload {

  private static final int ROUTER = 0x80;
  private static final int SOLICITED = 0x40;
  private static final int OVERRIDE = 0x20;

  /**
   * Builds the advertisement that answers a solicitation (RFC 4861, 7.2.4), with the Solicited and
   * Override flags set. The answer to duplicate address detection goes to all nodes without the
   * Solicited flag, because the soliciting host has no address yet.
   *
   * @param sender the MAC address to advertise, which is also the source of the frame
   * @param source the sender's IPv6 address on the link, usually the link-local one
   * @param asker the Ethernet source of the solicitation, to which the answer goes if the
   *     solicitation has no link-layer address option
   */
  public static EthernetFrame answer(
      MacAddress sender, IpAddress source, NeighborSolicitation solicitation, MacAddress asker) {
    if (solicitation.isDuplicateAddressDetection()) {
      return unsolicited(sender, source, solicitation.target());
    }
    MacAddress linkLayer = solicitation.sourceLinkLayer();
    return new EthernetFrame(
        linkLayer == null ? asker : linkLayer,
        sender,
        new NeighborAdvertisement(
            source, solicitation.source(), false, true, true, solicitation.target(), sender));
  }

  /**
   * Builds an unsolicited advertisement, which announces to all nodes that {@code target} is at
   * {@code sender} (RFC 4861, 7.2.6).
   */
  public static EthernetFrame unsolicited(MacAddress sender, IpAddress source, IpAddress target) {
    return new EthernetFrame(
        NeighborDiscovery.multicastMac(NeighborDiscovery.ALL_NODES),
        sender,
        new NeighborAdvertisement(
            source, NeighborDiscovery.ALL_NODES, false, false, true, target, sender));
  }

  /**
   * Returns the advertisement with these decoded fields, or {@code null} if it is invalid (RFC
   * 4861, 7.1.2): it has the Solicited flag and a multicast destination, or its source is {@code
   * ::}.
   */
  static @Nullable NeighborAdvertisement checked(
      IpAddress source,
      IpAddress destination,
      int flags,
      IpAddress target,
      @Nullable MacAddress targetLinkLayer) {
    boolean solicited = (flags & SOLICITED) != 0;
    if (solicited && NeighborDiscovery.isMulticast(destination)
        || source.equals(NeighborDiscovery.UNSPECIFIED)) {
      return null;
    }
    return new NeighborAdvertisement(
        source,
        destination,
        (flags & ROUTER) != 0,
        solicited,
        (flags & OVERRIDE) != 0,
        target,
        targetLinkLayer);
  }

  @Override
  public int length() {
    return NeighborDiscovery.length(targetLinkLayer);
  }

  @Override
  public void encode(ByteBuffer out) {
    int flags = (router ? ROUTER : 0) | (solicited ? SOLICITED : 0) | (override ? OVERRIDE : 0);
    NeighborDiscovery.encode(
        out,
        NeighborDiscovery.ADVERTISEMENT,
        flags,
        source,
        destination,
        target,
        NeighborDiscovery.TARGET_LINK_LAYER,
        targetLinkLayer);
  }
}
