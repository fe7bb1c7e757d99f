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

/**
 * Builds the ARP and NDP requests that test whether another host is up, and extracts the replies
 * from captured frames.
 */
public final class NeighborFrames {

  private NeighborFrames() {}

  /**
   * Builds the ARP request or neighbor solicitation that probes the host at the other end of {@code
   * path}. The frame is sent by unicast if the host's MAC address is known. Consecutive values of
   * {@code attempt} use the host's IP addresses in turn, and likewise the MAC addresses of a bond's
   * members.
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

  /**
   * Returns the content of a frame that was received on the interface {@code link}, if it is an ARP
   * reply or a neighbor advertisement.
   */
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
