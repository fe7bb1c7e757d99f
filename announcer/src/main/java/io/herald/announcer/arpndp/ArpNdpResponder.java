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
 * Answers ARP requests and neighbor solicitations for the addresses of this node. It also records
 * the clients that send them, and reports other hosts that use or probe for an address. It runs on
 * the capture threads.
 *
 * <p><b>A request is answered</b> if this node answers for the requested address on the receiving
 * interface, and the frame was sent to that interface's MAC address, to the broadcast address (ARP)
 * or to the address's solicited-node group (NDP). The reply has the interface's MAC address. It is
 * sent by unicast, except that multicast duplicate address detection is answered to all nodes.
 *
 * <p><b>Such a request is nevertheless ignored</b> in these cases:
 *
 * <ul>
 *   <li>The frame comes from the receiving interface's own MAC address.
 *   <li>Its sender IP address is one that this node answers for, is a standby for or is probing.
 *       The frame is reported as another host's use of that address instead.
 *   <li>Another local interface on the same segment answers for the address.
 *   <li>It is another speaker's probe, and this node is giving the address up. The other speaker
 *       then finds the address unused and takes it. A probe that is marked as a last resort is
 *       answered even then. With IPv4 the mark is part of {@link ArpPacket#lastResortProbe}; with
 *       IPv6 it is an additional solicitation from the speaker's link-local address.
 *   <li>It is a client's broadcast or multicast request, and this node is being drained, so that
 *       the address's next owner answers new clients. Unicast requests come from existing clients
 *       and are answered. So is a request that the client repeats, because the next owner evidently
 *       did not answer it ({@link DeferredClients}).
 *   <li>It is a solicitation from the kernel of a node that has just taken the address over. That
 *       kernel forwards packets for ports that no Service uses, and would name this node's MAC
 *       address in its ICMPv6 redirects. Linux clients then send all their traffic here.
 * </ul>
 *
 * <p>Before it answers a probe, the responder sends the probing host a request from the address for
 * the address. A switch that replies from its cache never sends requests, so a probing speaker can
 * tell that this node is alive ({@link HolderEvidence}).
 */
public final class ArpNdpResponder {

  /**
   * Receives what the responder finds in captured ARP and NDP frames. The methods are called on the
   * capture threads and must not block.
   */
  public interface Events {

    /**
     * Called when a frame shows that the host with {@code mac} uses {@code address} or probes for
     * it.
     */
    void claimed(FramePort port, IpAddress address, MacAddress mac, HolderEvidence evidence);

    /**
     * Called when {@code client} has replied to a unicast request from the announced address, which
     * confirms that the client's cache points to this node.
     */
    void acknowledged(FramePort port, WireEntry entry, IpAddress client);

    /** Called after this node has sent its first reply for the address of {@code entry}. */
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
   * @param entries the addresses that this node answers for
   * @param watched tests whether this node is a standby for an address, is probing it or has just
   *     released it. Requests for such an address are not answered, but its clients are recorded
   *     and its use by other hosts is reported
   * @param speakers tests whether a MAC address belongs to a speaker's node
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

  /**
   * Handles a frame that was captured on {@code port}: answers it if it is a request for an address
   * of this node, and reports it if it shows that another host uses or probes for an address.
   */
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
          sendLivenessSignal(port, entry, arp.senderHardware());
        } else if (!toUs && isLeftToSuccessor(port, entry, arp.senderHardware())) {
          return;
        }
        answer(port, entry, ArpPacket.reply(port.mac(), arp));
      }
    }
  }

  private void onSolicitation(
      FramePort port, EthernetFrame frame, NeighborSolicitation solicitation) {
    IpAddress address = solicitation.target();
    boolean isProbe = solicitation.isDuplicateAddressDetection();
    if (isProbe) {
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
    if (!isProbe) {
      MacAddress linkLayer = solicitation.sourceLinkLayer();
      remember(
          port, address, solicitation.source(), linkLayer == null ? frame.source() : linkLayer);
    }
    WireEntry entry = entries.get(address);
    if (entry != null && entry.isOn(port)) {
      boolean mayTake = mayTake(frame.source(), entry);
      if (isProbe ? mayTake : entry.isAdvertisedBy(frame.source(), nanoTime.getAsLong())) {
        return;
      }
      if (isProbe || mayTake) {
        sendLivenessSignal(port, entry, frame.source());
      } else if (!toUs && isLeftToSuccessor(port, entry, frame.source())) {
        return;
      }
      IpAddress source = port.advertisementSource(address);
      EthernetFrame advertisement =
          NeighborAdvertisement.answer(port.mac(), source, solicitation, frame.source());
      // Answer a unicast probe by unicast. Other probes are answered to all nodes, because a host
      // in duplicate address detection has no address yet.
      answer(port, entry, isProbe && toUs ? advertisement.to(frame.source()) : advertisement);
    }
  }

  private boolean mayTake(MacAddress host, WireEntry entry) {
    return !entry.announces() && speakers.test(host);
  }

  /**
   * Returns whether to ignore a client's broadcast or multicast request because this node is being
   * drained and the address's next owner answers new clients. The request is recorded, and is not
   * ignored if the client repeats it.
   */
  private boolean isLeftToSuccessor(FramePort port, WireEntry entry, MacAddress client) {
    return entry.retiring()
        && !speakers.test(client)
        && !deferredClients.asksAgain(port, entry.address, client, nanoTime.getAsLong());
  }

  private void onAdvertisement(
      FramePort port, EthernetFrame frame, NeighborAdvertisement advertisement) {
    if (isTracked(advertisement.target())) {
      MacAddress linkLayer = advertisement.targetLinkLayer();
      MacAddress holder = linkLayer == null ? frame.source() : linkLayer;
      WireEntry entry = entries.get(advertisement.target());
      if (entry != null && speakers.test(holder)) {
        entry.recordAdvertiser(holder, nanoTime.getAsLong());
      }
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
    if (entry != null && entry.awaitsClientReplies) {
      events.acknowledged(port, entry, client);
    }
  }

  /**
   * Sends {@code host} a unicast request from the entry's address for that same address. A switch
   * may send replies from its cache on behalf of a dead node, but never requests, so this frame
   * shows another speaker that this node is alive and has the address.
   */
  static void sendLivenessSignal(FramePort port, WireEntry entry, MacAddress host) {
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
