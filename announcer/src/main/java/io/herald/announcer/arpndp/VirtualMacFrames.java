package io.herald.announcer.arpndp;

import io.herald.announcer.standin.Port;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites ARP and NDP frames for the addresses that have a virtual MAC address, which moves from
 * node to node with the IP address. Outgoing frames to clients get the virtual MAC address in place
 * of the interface's own, and incoming frames get real addresses in place of virtual ones. The rest
 * of the speaker therefore works only with real MAC addresses, which it needs to tell speakers
 * apart. Thread-safe.
 */
public final class VirtualMacFrames {
  /**
   * The pair of IP address and MAC address that an ARP or NDP frame advertises to its receivers.
   * The MAC address is null if an NDP message has no link-layer address option.
   */
  private record Binding(IpAddress address, @Nullable MacAddress mac) {}

  private final Map<IpAddress, WireEntry> entries;
  private final Predicate<MacAddress> speakers;
  private volatile VirtualMacUse use = VirtualMacUse.NONE;

  public VirtualMacFrames(Map<IpAddress, WireEntry> entries, Predicate<MacAddress> speakers) {
    this.entries = entries;
    this.speakers = speakers;
  }

  /**
   * Sets which addresses use a virtual MAC address, and on which interfaces. Returns those of this
   * node's addresses whose MAC address changes as a result, which have to be announced again.
   */
  public List<IpAddress> update(VirtualMacUse next) {
    VirtualMacUse before = use;
    use = next;
    return Stream.concat(before.wanted().stream(), next.wanted().stream())
        .distinct()
        .map(entries::get)
        .filter(entry -> entry != null && !usedOn(before, entry).equals(usedOn(next, entry)))
        .map(entry -> entry.address)
        .toList();
  }

  private static Optional<String> usedOn(VirtualMacUse use, WireEntry entry) {
    LinkSelection links = entry.announced().links();
    return use.link(entry.address, links).filter(link -> use.isUsed(entry.address, link, links));
  }

  public boolean isWanted(IpAddress address) {
    return use.wanted().contains(address);
  }

  public byte[] outgoing(Port port, byte[] bytes) {
    VirtualMacUse current = use;
    EthernetFrame frame = current.wanted().isEmpty() ? null : EthernetFrame.decode(bytes);
    Binding binding = frame == null ? null : binding(frame);
    if (frame == null
        || binding == null
        || binding.mac() == null
        || speakers.test(frame.destination())) {
      return bytes;
    }
    MacAddress virtual = VirtualMacUse.macOf(binding.address());
    boolean unicast = !frame.destination().isMulticast();
    if (!binding.mac().equals(port.mac())) {
      // This frame is a stand-in's reply on behalf of another node. If that node uses the virtual
      // MAC address, put it into the payload only. As the Ethernet source, it would make switches
      // send the address's traffic to this node.
      return unicast && current.isUsedBy(binding.address(), binding.mac())
          ? bind(frame, virtual).encode()
          : bytes;
    }
    WireEntry entry = entries.get(binding.address());
    if (entry == null || !current.isUsed(entry.address, port.name(), entry.announced().links())) {
      return bytes;
    }
    // Put the virtual MAC address into the payload. Use it as the Ethernet source too in unicast
    // frames, because some switches drop ARP packets whose two source addresses differ, and replies
    // to clients must get through. Broadcasts, and the frames for an address that this node is
    // giving up, keep the real source.
    return bind(frame, virtual).from(unicast && entry.announces() ? virtual : port.mac()).encode();
  }

  /**
   * Returns a captured frame with real MAC addresses in place of virtual ones. A broadcast or
   * multicast frame that advertises a virtual MAC address gets its Ethernet source instead, and a
   * frame to one of this node's virtual MAC addresses is readdressed to {@code port}. The result is
   * empty for a unicast frame that advertises a virtual MAC address, because such a frame does not
   * show which node sent it.
   */
  public Optional<byte[]> incoming(Port port, byte[] bytes) {
    EthernetFrame frame = EthernetFrame.decode(bytes);
    Binding binding = frame == null ? null : binding(frame);
    if (frame == null || binding == null) {
      return Optional.of(bytes);
    }
    if (VirtualMacUse.macOf(binding.address()).equals(binding.mac())) {
      return frame.destination().isMulticast()
          ? Optional.of(bind(frame, frame.source()).encode())
          : Optional.empty();
    }
    IpAddress addressee = addressee(frame);
    boolean ours =
        entries.containsKey(addressee)
            && frame.destination().equals(VirtualMacUse.macOf(addressee));
    return Optional.of(ours ? frame.to(port.mac()).encode() : bytes);
  }

  private static @Nullable Binding binding(EthernetFrame frame) {
    if (frame.payload() instanceof ArpPacket arp) {
      return new Binding(arp.senderProtocol(), arp.senderHardware());
    } else if (frame.payload() instanceof NeighborSolicitation request) {
      return new Binding(request.source(), request.sourceLinkLayer());
    }
    return frame.payload() instanceof NeighborAdvertisement reply
        ? new Binding(reply.target(), reply.targetLinkLayer())
        : null;
  }

  private static IpAddress addressee(EthernetFrame frame) {
    if (frame.payload() instanceof ArpPacket arp) {
      return arp.targetProtocol();
    }
    return frame.payload() instanceof NeighborSolicitation request
        ? request.target()
        : ((NeighborAdvertisement) frame.payload()).destination();
  }

  private static EthernetFrame bind(EthernetFrame frame, MacAddress mac) {
    EthernetFrame.Payload payload = frame.payload();
    if (payload instanceof ArpPacket arp) {
      MacAddress target =
          arp.targetHardware().equals(arp.senderHardware()) ? mac : arp.targetHardware();
      payload =
          new ArpPacket(arp.operation(), mac, arp.senderProtocol(), target, arp.targetProtocol());
    } else if (payload instanceof NeighborSolicitation request) {
      payload =
          new NeighborSolicitation(request.source(), request.destination(), request.target(), mac);
    } else if (payload instanceof NeighborAdvertisement reply) {
      payload =
          new NeighborAdvertisement(
              reply.source(),
              reply.destination(),
              reply.router(),
              reply.solicited(),
              reply.override(),
              reply.target(),
              mac);
    }
    return new EthernetFrame(frame.destination(), frame.source(), payload);
  }
}
