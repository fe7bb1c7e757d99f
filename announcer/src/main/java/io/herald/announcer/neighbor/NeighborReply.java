package io.herald.announcer.neighbor;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import io.herald.announcer.frame.ArpPacket;
import io.herald.announcer.frame.EthernetFrame;
import io.herald.announcer.frame.NeighborAdvertisement;
import java.util.Optional;

/**
 * An ARP reply or a neighbor advertisement.
 *
 * @param link the name of our interface that received it
 * @param holder the MAC address that it gives for {@code address}
 * @param sender the source of the frame
 */
public record NeighborReply(String link, IpAddress address, MacAddress holder, MacAddress sender) {

  /** Returns the reply in a frame, if it has one. */
  public static Optional<NeighborReply> of(String link, EthernetFrame frame) {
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
