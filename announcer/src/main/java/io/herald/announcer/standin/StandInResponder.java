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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Answers ARP and NDP requests on behalf of other nodes. Thread-safe.
 *
 * <p>A reply has the owner's MAC address in its payload but this node's as the frame's source, or
 * switches would send the owner's traffic here. Speakers' probes get no reply: a restarted speaker
 * must not find its own address in use.
 */
final class StandInResponder {
  private static final IpAddress UNSPECIFIED_IPV4 = IpAddress.first(IpFamily.IPV4);

  /** These replies are sent at once and count towards the switch's limit. Other clients retry. */
  private static final int MAX_RECENT_REPLIES = 4;

  final RecentRequests recent;
  private final Consumer<ProbedNode> giveUp;
  private final Predicate<MacAddress> speakers;
  private final Predicate<IpAddress> announcedHere;
  private final StandIn.Events events;
  private volatile Map<IpAddress, ProbedNode> owners = Map.of();
  private volatile Map<IpAddress, ProbedNode> successors = Map.of();
  private volatile Map<IpAddress, LinkSelection> forNewClients = Map.of();

  /** {@code giveUp} is called for a node that has clients whom this speaker cannot answer. */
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
    recent = new RecentRequests(nanoTime);
  }

  void update(Collection<ProbedNode> nodes) {
    owners = byAddress(nodes, StandInTarget::addresses);
    successors = byAddress(nodes, StandInTarget::newClients);
  }

  private static Map<IpAddress, ProbedNode> byAddress(
      Collection<ProbedNode> nodes,
      Function<StandInTarget, Map<IpAddress, LinkSelection>> addresses) {
    Map<IpAddress, ProbedNode> all = new HashMap<>();
    nodes.forEach(node -> addresses.apply(node.target).keySet().forEach(ip -> all.put(ip, node)));
    return Map.copyOf(all);
  }

  /** The node to answer with. A client that asks this node alone is not new, and stays here. */
  private Optional<ProbedNode> answerer(IpAddress address, EthernetFrame request) {
    // After a takeover, a second answer would name the dead node.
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

  /** Reports it if a speaker other than the owner announces the address to the whole segment. */
  void onClaim(Port port, EthernetFrame frame, IpAddress address, MacAddress mac) {
    ProbedNode owner = frame.destination().isMulticast() ? owners.get(address) : null;
    if (owner != null && speakers.test(mac) && !owner.has(mac)) {
      events.announcedElsewhere(address, mac, port.name());
    }
  }

  /** Answers the requests that went unanswered since the node's speaker was lost. */
  void answerRecent(ProbedNode node) {
    List<Runnable> replies = new ArrayList<>();
    recent.forEach(
        (port, frame) ->
            reply(
                    port,
                    frame,
                    ip ->
                        answerer(ip, frame)
                            .filter(node::equals)
                            .flatMap(probedNode -> node.mac(port, ip)))
                .ifPresent(reply -> replies.add(() -> port.send(reply))));
    replies.stream().skip(Math.max(0, replies.size() - MAX_RECENT_REPLIES)).forEach(Runnable::run);
  }

  /** Answers the frame if it is a request for an address that this node stands in for. */
  void answer(Port port, EthernetFrame frame) {
    reply(port, frame, address -> resolve(port, address, frame)).ifPresent(port::send);
  }

  private Optional<MacAddress> resolve(Port port, IpAddress address, EthernetFrame request) {
    LinkSelection links = forNewClients.get(address);
    if (links != null && links.includes(port.name())) {
      return Optional.of(port.mac());
    }
    owner(address).filter(node -> node.cannotBeAnsweredFor(port, address)).ifPresent(giveUp);
    return answerer(address, request).flatMap(node -> node.mac(port, address));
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

  /** Distinguishes a speaker's probes from its kernel's requests by their source address. */
  private boolean isSpeakerProbe(MacAddress sender, IpAddress source, IpAddress target) {
    return speakers.test(sender)
        && (source.equals(UNSPECIFIED_IPV4)
            || source.equals(NeighborDiscovery.UNSPECIFIED)
            || source.equals(target)
            || source.isLinkLocal());
  }
}
