package io.herald.announcer.neighbor;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.util.List;
import java.util.Optional;

/** Encodes the probes of other hosts, and decodes their replies. */
public final class NeighborFrames {

  private NeighborFrames() {}

  /**
   * Returns a probe. Consecutive attempts also try the MAC addresses of a bond's members in turn.
   */
  public static EthernetFrame request(NeighborPath path, int attempt) {
    IpAddress source = path.source();
    IpAddress target = path.target(attempt);
    MacAddress own = path.local().mac();
    if (path.remote().isEmpty()) {
      return path.isArp()
          ? ArpPacket.request(own, source, target)
          : NeighborSolicitation.request(own, source, target);
    }
    List<MacAddress> macs = path.remote().get().macs().toList();
    MacAddress mac = macs.get(Math.floorMod(attempt, macs.size()));
    return path.isArp()
        ? ArpPacket.unicastRequest(own, source, mac, target)
        : NeighborSolicitation.unicastRequest(own, source, mac, target);
  }

  /** Returns the reply in a frame, if it has one. */
  public static Optional<NeighborReply> reply(String link, EthernetFrame frame) {
    if (frame.payload() instanceof ArpPacket arp && arp.operation() == ArpPacket.Operation.REPLY) {
      return Optional.of(
          new NeighborReply(link, arp.senderProtocol(), arp.senderHardware(), frame.source()));
    }
    if (frame.payload() instanceof NeighborAdvertisement advertisement) {
      MacAddress option = advertisement.targetLinkLayer();
      MacAddress holder = option == null ? frame.source() : option;
      return Optional.of(new NeighborReply(link, advertisement.target(), holder, frame.source()));
    }
    return Optional.empty();
  }
}
