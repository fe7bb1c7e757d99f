package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborDiscovery;
import io.herald.packets.frame.NeighborSolicitation;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers requests for this node's addresses, and reports other hosts' claims and clients' replies.
 * Runs on the capture threads.
 *
 * <p>A request is answered if the address is announced on the receiving interface, and the request
 * was sent to the broadcast address, the address's group or this node. The reply is unicast and has
 * the interface's MAC address. Of two interfaces on one segment, only one answers.
 *
 * <p>A host that probes for the address also gets proof that the reply is not from a switch's
 * cache: see {@link HolderEvidence}. While this node is giving up an address, it ignores speakers'
 * probes unless they are marked as a last resort. With IPv6 the marker is an additional
 * solicitation from the speaker's link-local address.
 *
 * <p>While this node is retiring, it answers only unicast and repeated requests.
 */
public final class ArpNdpResponder {

  /** Called on the capture threads, and must not block. */
  public interface Events {

    /** Another host claims {@code address} or probes for it. */
    void claimed(FramePort port, IpAddress address, MacAddress mac, HolderEvidence evidence);

    /** {@code client} has replied to a unicast request from the announced address. */
    void acknowledged(FramePort port, WireEntry entry, IpAddress client);

    /** The first answer for an address was sent. */
    void firstAnswer(FramePort port, WireEntry entry);
  }

  private final ConcurrentMap<IpAddress, WireEntry> entries;
  private final Predicate<IpAddress> watched;
  private final Predicate<MacAddress> speakers;
  private final Events events;
  private final LongSupplier nanoTime;
  private final DeferredClients deferredClients = new DeferredClients();

  /**
   * Creates a responder.
   *
   * @param watched the standby and probed addresses, whose claims and clients are also tracked
   * @param speakers the MAC addresses of the other speakers
   */
  public ArpNdpResponder(
      ConcurrentMap<IpAddress, WireEntry> entries,
      Predicate<IpAddress> watched,
      Predicate<MacAddress> speakers,
      Events events,
      LongSupplier nanoTime) {
    this.entries = entries;
    this.watched = watched;
    this.speakers = speakers;
    this.events = events;
    this.nanoTime = nanoTime;
  }

  /** Handles one captured frame. */
  public void onFrame(FramePort port, byte[] bytes) {
    EthernetFrame frame = EthernetFrame.decode(bytes);
    if (frame == null || frame.source().equals(port.mac())) {
      return;
    }
    if (frame.payload() instanceof ArpPacket arp) {
      onArp(port, frame, arp);
    } else if (frame.payload() instanceof NeighborSolicitation solicitation) {
      onSolicitation(port, frame, solicitation);
    } else if (frame.payload() instanceof NeighborAdvertisement advertisement) {
      onAdvertisement(port, frame, advertisement);
    }
  }

  private void onArp(FramePort port, EthernetFrame frame, ArpPacket arp) {
    boolean isReply = arp.operation() == ArpPacket.Operation.REPLY;
    if (arp.isProbe()) {
      events.claimed(port, arp.targetProtocol(), arp.senderHardware(), HolderEvidence.PROBE);
    } else if (isTracked(arp.senderProtocol())) {
      HolderEvidence evidence =
          arp.isGratuitous() && !isReply ? HolderEvidence.QUESTION : HolderEvidence.ANSWER;
      events.claimed(port, arp.senderProtocol(), arp.senderHardware(), evidence);
      return;
    }
    boolean toUs = frame.destination().equals(port.mac());
    if (isReply) {
      if (toUs) {
        acknowledged(port, arp.targetProtocol(), arp.senderProtocol());
      }
    } else if (toUs || frame.destination().equals(MacAddress.BROADCAST)) {
      IpAddress address = arp.targetProtocol();
      if (!arp.isProbe()) {
        remember(port, address, arp.senderProtocol(), arp.senderHardware());
      }
      WireEntry entry = entries.get(address);
      if (entry != null && entry.isOn(port)) {
        if (arp.isProbe()) {
          if (!arp.isLastResort() && mayTake(arp.senderHardware(), entry)) {
            return;
          }
          sendProofOfLife(port, entry, arp.senderHardware());
        } else if (!toUs && isLeftToAnother(port, entry, arp.senderHardware())) {
          return;
        }
        answer(port, entry, ArpPacket.reply(port.mac(), arp));
      }
    }
  }

  private void onSolicitation(
      FramePort port, EthernetFrame frame, NeighborSolicitation solicitation) {
    IpAddress address = solicitation.target();
    boolean probes = solicitation.isDuplicateAddressDetection();
    if (probes) {
      events.claimed(port, address, frame.source(), HolderEvidence.PROBE);
    } else if (isTracked(solicitation.source())) {
      HolderEvidence evidence =
          solicitation.source().equals(address) ? HolderEvidence.QUESTION : HolderEvidence.ANSWER;
      events.claimed(port, solicitation.source(), frame.source(), evidence);
      return;
    }
    boolean toUs = frame.destination().equals(port.mac());
    boolean toGroup =
        frame.destination().equals(NeighborDiscovery.multicastMac(solicitation.destination()));
    if (!toUs && !toGroup) {
      return;
    }
    if (!probes) {
      MacAddress linkLayer = solicitation.sourceLinkLayer();
      remember(
          port, address, solicitation.source(), linkLayer == null ? frame.source() : linkLayer);
    }
    WireEntry entry = entries.get(address);
    if (entry != null && entry.isOn(port)) {
      boolean mayTake = mayTake(frame.source(), entry);
      if (probes && mayTake) {
        return;
      }
      if (probes || mayTake) {
        sendProofOfLife(port, entry, frame.source());
      } else if (!toUs && isLeftToAnother(port, entry, frame.source())) {
        return;
      }
      IpAddress source = port.advertisementSource(address);
      EthernetFrame advertisement =
          NeighborAdvertisement.answer(port.mac(), source, solicitation, frame.source());
      // A probing host has no address yet, so the reply is multicast unless the probe was unicast.
      answer(port, entry, probes && toUs ? advertisement.to(frame.source()) : advertisement);
    }
  }

  private boolean mayTake(MacAddress host, WireEntry entry) {
    return !entry.announces() && speakers.test(host);
  }

  /** Returns whether a client's broadcast request is left to the successor. */
  private boolean isLeftToAnother(FramePort port, WireEntry entry, MacAddress client) {
    return entry.retiring()
        && !speakers.test(client)
        && !deferredClients.asksAgain(port, entry.address, client, nanoTime.getAsLong());
  }

  private void onAdvertisement(
      FramePort port, EthernetFrame frame, NeighborAdvertisement advertisement) {
    if (isTracked(advertisement.target())) {
      MacAddress linkLayer = advertisement.targetLinkLayer();
      MacAddress holder = linkLayer == null ? frame.source() : linkLayer;
      if (!holder.equals(port.mac())) {
        events.claimed(port, advertisement.target(), holder, HolderEvidence.ANSWER);
      }
    } else if (frame.destination().equals(port.mac())) {
      acknowledged(port, advertisement.destination(), advertisement.target());
    }
  }

  private boolean isTracked(IpAddress address) {
    return entries.containsKey(address) || watched.test(address);
  }

  private void remember(FramePort port, IpAddress address, IpAddress client, MacAddress mac) {
    if (isTracked(address)) {
      port.clients().remember(address, new ClientCache.Client(client, mac));
    }
  }

  private void acknowledged(FramePort port, IpAddress address, IpAddress client) {
    WireEntry entry = entries.get(address);
    if (entry != null && entry.asking) {
      events.acknowledged(port, entry, client);
    }
  }

  /** Proves to a host that this node has the address, with a request that no switch would send. */
  static void sendProofOfLife(FramePort port, WireEntry entry, MacAddress host) {
    if (!port.yieldsTo(entry)) {
      IpAddress address = entry.address;
      EthernetFrame request =
          address.isIpv4()
              ? ArpPacket.gratuitousRequest(port.mac(), address)
              : NeighborSolicitation.request(port.mac(), address, address);
      port.send(request.to(host).encode());
    }
  }

  private void answer(FramePort port, WireEntry entry, EthernetFrame reply) {
    entry.requestsReceived.increment();
    if (!port.yieldsTo(entry)
        && port.send(reply.encode())
        && entry.responsesSent.getAndIncrement() == 0) {
      events.firstAnswer(port, entry);
    }
  }
}
