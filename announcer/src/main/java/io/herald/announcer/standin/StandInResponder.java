package io.herald.announcer.standin;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborDiscovery;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers ARP and NDP requests on behalf of nodes whose speaker is down. It also answers new
 * clients for the addresses that this node will get from an owner that is being drained.
 * Thread-safe.
 *
 * <p>A reply on behalf of another node has that node's MAC address in its payload, but this node's
 * as the Ethernet source. Otherwise switches would send the other node's traffic to this node's
 * port. Probes from speakers get no reply, so that a restarted speaker finds its addresses unused
 * and announces them again with the same epoch.
 */
final class StandInResponder {
  private static final IpAddress UNSPECIFIED_IPV4 = IpAddress.first(IpFamily.IPV4);

  /**
   * The largest number of buffered requests that are answered when this speaker begins to stand in
   * for a node. These replies are sent in a burst and count towards the switch's ARP rate limit.
   * The remaining clients are answered when they retry.
   */
  private static final int MAX_RECENT_REPLIES = 4;

  /** The most addresses that are announced at a time, because of the switch's ARP rate limit. */
  private static final int MAX_ANNOUNCEMENTS = 4;

  /**
   * The shortest time between two reports of a takeover of one address. Each report causes a log
   * line and an actor message, and any host on the network can forge the frames.
   */
  static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private final Map<IpAddress, Long> reportedAt = new ConcurrentHashMap<>();

  /**
   * The addresses that a node has got while its speaker was down, and that clients have not been
   * told of.
   */
  private final Set<IpAddress> toAnnounce = ConcurrentHashMap.newKeySet();

  private volatile Set<ProbedNode> known = Set.of();
  private final LongSupplier nanoTime;

  final RecentRequests recent;
  private final Consumer<ProbedNode> giveUp;
  private final Predicate<MacAddress> speakers;
  private final Predicate<IpAddress> announcedHere;
  private final StandIn.Events events;
  private volatile Map<IpAddress, ProbedNode> owners = Map.of();
  private volatile Map<IpAddress, ProbedNode> successors = Map.of();
  private volatile Map<IpAddress, LinkSelection> forNewClients = Map.of();

  /**
   * Creates a responder that does not answer for any node yet.
   *
   * @param announcedHere tests whether this node announces an address itself
   * @param giveUp ends the stand-in for a node. It is called if a client requests one of the node's
   *     addresses on a segment where this speaker cannot probe the node
   */
  StandInResponder(
      Predicate<MacAddress> speakers,
      Predicate<IpAddress> announcedHere,
      StandIn.Events events,
      Consumer<ProbedNode> giveUp,
      LongSupplier nanoTime) {
    this.giveUp = giveUp;
    this.announcedHere = announcedHere;
    this.speakers = speakers;
    this.events = events;
    this.nanoTime = nanoTime;
    recent = new RecentRequests(nanoTime);
  }

  void update(Collection<ProbedNode> nodes) {
    Map<IpAddress, ProbedNode> before = owners;
    owners = byAddress(nodes, StandInTarget::addresses);
    owners.forEach(
        (address, node) -> {
          if (known.contains(node) && before.get(address) != node) {
            toAnnounce.add(address);
          }
        });
    toAnnounce.retainAll(owners.keySet());
    known = Set.copyOf(nodes);
    successors = byAddress(nodes, StandInTarget::newClients);
    reportedAt.keySet().retainAll(owners.keySet());
  }

  /**
   * Sends gratuitous ARP or NDP for a few of the addresses that a node has got while its speaker
   * was down, because clients would otherwise keep the former owner's MAC address. Only the first
   * speaker of each {@link ProbeTurn} group sends, so that the number of frames does not grow with
   * the cluster.
   */
  void announceNewAddresses(Collection<? extends Port> ports) {
    int left = MAX_ANNOUNCEMENTS;
    for (Iterator<IpAddress> all = toAnnounce.iterator(); all.hasNext() && left > 0; ) {
      IpAddress address = all.next();
      ProbedNode node = owners.get(address);
      if (node == null || node.target.turn().rank() > 0 || announcedHere.test(address)) {
        all.remove();
      } else if (ports.stream().filter(port -> announce(port, node, address)).count() > 0) {
        all.remove();
        left--;
      }
    }
  }

  private static boolean announce(Port port, ProbedNode node, IpAddress address) {
    return node.mac(port, address)
        .map(
            mac ->
                address.isIpv4()
                    ? ArpPacket.gratuitousRequest(mac, address)
                    : NeighborAdvertisement.unsolicited(
                        mac, port.advertisementSource(address), address))
        .map(frame -> port.send(frame.from(port.mac()).encode()))
        .orElse(false);
  }

  private static Map<IpAddress, ProbedNode> byAddress(
      Collection<ProbedNode> nodes,
      Function<StandInTarget, Map<IpAddress, LinkSelection>> addresses) {
    Map<IpAddress, ProbedNode> all = new HashMap<>();
    nodes.forEach(node -> addresses.apply(node.target).keySet().forEach(ip -> all.put(ip, node)));
    return Map.copyOf(all);
  }

  /**
   * Returns the node with whose MAC address this speaker answers a request for {@code address}.
   * That is the address's owner if the owner's speaker is down. If the owner is being drained and
   * the next owner's speaker is down, it is the next owner, but only for broadcast and multicast
   * requests: a unicast request comes from an existing client, which should stay where it is.
   */
  private Optional<ProbedNode> nodeToAnswerFor(IpAddress address, EthernetFrame request) {
    // Do not answer for the owner if this node has taken the address over, because that reply would
    // direct the client back to the old owner.
    return owner(address)
        .filter(node -> !announcedHere.test(address))
        .or(
            () ->
                Optional.ofNullable(
                    request.destination().isMulticast() ? successors.get(address) : null));
  }

  Optional<ProbedNode> owner(IpAddress address) {
    return Optional.ofNullable(owners.get(address));
  }

  void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    forNewClients = Map.copyOf(addresses);
  }

  boolean answersNewClients() {
    return !forNewClients.isEmpty();
  }

  /**
   * Handles a frame which states that {@code address} is at {@code mac}. The frame is reported as a
   * takeover if this speaker stands in for the address's owner, the frame is a broadcast or
   * multicast, and {@code mac} belongs to a speaker other than the owner. An address is reported at
   * most once in each {@link #REPORT_INTERVAL}.
   */
  void onClaim(Port port, EthernetFrame frame, IpAddress address, MacAddress mac) {
    ProbedNode owner = frame.destination().isMulticast() ? owners.get(address) : null;
    if (owner != null && speakers.test(mac) && !owner.hasMac(mac) && mayReport(address)) {
      events.announcedElsewhere(address, mac, port.name());
    }
  }

  private boolean mayReport(IpAddress address) {
    long now = nanoTime.getAsLong();
    Long last = reportedAt.get(address);
    if (last != null && now - last < REPORT_INTERVAL.toNanos()) {
      return false;
    }
    reportedAt.put(address, now);
    return true;
  }

  /**
   * Answers the latest buffered ARP and NDP requests for a node's addresses, at most {@link
   * #MAX_RECENT_REPLIES}. Those requests probably went unanswered, because they arrived before the
   * node's speaker was known to be down.
   */
  void answerRecent(ProbedNode node) {
    List<Runnable> replies = new ArrayList<>();
    recent.forEach(
        (port, frame) ->
            reply(
                    port,
                    frame,
                    ip ->
                        nodeToAnswerFor(ip, frame)
                            .filter(node::equals)
                            .flatMap(probedNode -> node.mac(port, ip)))
                .ifPresent(reply -> replies.add(() -> port.send(reply))));
    replies.stream().skip(Math.max(0, replies.size() - MAX_RECENT_REPLIES)).forEach(Runnable::run);
  }

  /**
   * Answers the frame if it is a request for an address that this speaker stands in for, or for one
   * whose new clients this node takes from an owner that is being drained.
   */
  void answer(Port port, EthernetFrame frame) {
    reply(port, frame, address -> resolve(port, address, frame)).ifPresent(port::send);
  }

  private Optional<MacAddress> resolve(Port port, IpAddress address, EthernetFrame request) {
    LinkSelection links = forNewClients.get(address);
    if (links != null && links.includes(port.name())) {
      return Optional.of(port.mac());
    }
    owner(address).filter(node -> node.cannotBeAnsweredFor(port, address)).ifPresent(giveUp);
    return nodeToAnswerFor(address, request).flatMap(node -> node.mac(port, address));
  }

  private Optional<byte[]> reply(
      Port port, EthernetFrame frame, Function<IpAddress, Optional<MacAddress>> macs) {
    Optional<EthernetFrame> reply = Optional.empty();
    if (frame.payload() instanceof ArpPacket arp
        && arp.operation() == ArpPacket.Operation.REQUEST
        && isForUs(port, frame, MacAddress.BROADCAST)
        && !isSpeakerProbe(arp.senderHardware(), arp.senderProtocol(), arp.targetProtocol())) {
      reply = macs.apply(arp.targetProtocol()).map(mac -> ArpPacket.reply(mac, arp));
    } else if (frame.payload() instanceof NeighborSolicitation request
        && isForUs(port, frame, NeighborDiscovery.multicastMac(request.destination()))
        && !isSpeakerProbe(frame.source(), request.source(), request.target())) {
      IpAddress source = port.advertisementSource(request.target());
      reply =
          macs.apply(request.target())
              .map(mac -> NeighborAdvertisement.answer(mac, source, request, frame.source()));
    }
    return reply.map(onBehalf -> onBehalf.from(port.mac()).encode());
  }

  private static boolean isForUs(Port port, EthernetFrame frame, MacAddress group) {
    return frame.destination().equals(port.mac()) || frame.destination().equals(group);
  }

  /**
   * Returns whether a request is a speaker's probe or announcement, which a stand-in must not
   * answer. Such a request comes from the MAC address of a speaker's node, and its source address
   * is unspecified, link-local or the requested address itself. A request with any other source
   * comes from that node's kernel, which acts as an ordinary client.
   */
  private boolean isSpeakerProbe(MacAddress sender, IpAddress source, IpAddress target) {
    return speakers.test(sender)
        && (source.equals(UNSPECIFIED_IPV4)
            || source.equals(NeighborDiscovery.UNSPECIFIED)
            || source.equals(target)
            || source.isLinkLocal());
  }
}
