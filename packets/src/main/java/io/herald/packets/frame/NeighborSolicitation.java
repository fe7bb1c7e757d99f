package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A Neighbor Solicitation (RFC 4861, 4.3) with its IPv6 header. It requests the MAC address of
 * {@code target}.
 *
 * @param source the sender's address, or {@code ::} in duplicate address detection (RFC 4862,
 *     5.4.2)
 * @param destination the target's solicited-node group, or the target itself if the sender checks a
 *     neighbor that is already in its cache
 */
public record NeighborSolicitation(
    IpAddress source, IpAddress destination, IpAddress target, @Nullable MacAddress sourceLinkLayer)
    implements EthernetFrame.Payload {

  /**
   * Returns whether the sender is testing that {@code target} is unused before it takes that
   * address (RFC 4862, 5.4).
   */
  public boolean isDuplicateAddressDetection() {
    return source.equals(NeighborDiscovery.UNSPECIFIED);
  }

  /**
   * Builds the solicitation of duplicate address detection (RFC 4862, 5.4.2). It tests whether any
   * host uses {@code target}, without changing any host's neighbor cache.
   */
  public static EthernetFrame probe(MacAddress sender, IpAddress target) {
    IpAddress group = NeighborDiscovery.solicitedNodeGroup(target);
    return new EthernetFrame(
        NeighborDiscovery.multicastMac(group),
        sender,
        new NeighborSolicitation(NeighborDiscovery.UNSPECIFIED, group, target, null));
  }

  /**
   * Builds an ordinary solicitation from {@code source} for {@code target}, which is sent to the
   * target's solicited-node group.
   */
  public static EthernetFrame request(MacAddress sender, IpAddress source, IpAddress target) {
    IpAddress group = NeighborDiscovery.solicitedNodeGroup(target);
    return new EthernetFrame(
        NeighborDiscovery.multicastMac(group),
        sender,
        new NeighborSolicitation(source, group, target, sender));
  }

  /**
   * Builds a solicitation for {@code target} that is sent only to the host at {@code destination}.
   * That host adds the sender to its neighbor cache even if it had no entry for it, and its answer
   * confirms that it has done so.
   */
  public static EthernetFrame unicastRequest(
      MacAddress sender, IpAddress source, MacAddress destination, IpAddress target) {
    return new EthernetFrame(
        destination, sender, new NeighborSolicitation(source, target, target, sender));
  }

  /**
   * Returns the solicitation with these decoded fields, or {@code null} if it is invalid (RFC 4861,
   * 7.1.1). A solicitation must be sent to the target or to its solicited-node group. One from
   * {@code ::} must be sent to the group, and must have no link-layer address option.
   */
  static @Nullable NeighborSolicitation checked(
      IpAddress source,
      IpAddress destination,
      IpAddress target,
      @Nullable MacAddress sourceLinkLayer) {
    boolean toGroup = destination.equals(NeighborDiscovery.solicitedNodeGroup(target));
    boolean fromNobody = source.equals(NeighborDiscovery.UNSPECIFIED);
    if (fromNobody
        ? !toGroup || sourceLinkLayer != null
        : !toGroup && !destination.equals(target)) {
      return null;
    }
    return new NeighborSolicitation(source, destination, target, sourceLinkLayer);
  }

  @Override
  public int length() {
    return NeighborDiscovery.length(sourceLinkLayer);
  }

  @Override
  public void encode(ByteBuffer out) {
    NeighborDiscovery.encode(
        out,
        NeighborDiscovery.SOLICITATION,
        0,
        source,
        destination,
        target,
        NeighborDiscovery.SOURCE_LINK_LAYER,
        sourceLinkLayer);
  }
}
