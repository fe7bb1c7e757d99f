package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds other hosts that send ARP or NDP from this node's own IP address, as a clone of its virtual
 * machine does. It only listens and reports, and never moves an address. The node's other addresses
 * are not watched, because they may float between hosts. Thread-safe.
 */
final class NodeAddressWatch {

  /**
   * How long a host is reported after its last frame. An idle host asks for neighbors only rarely.
   */
  static final Duration MEMORY = Duration.ofMinutes(3);

  private static final int MAX_HOSTS = 4;

  private record Sighting(Link link, long at) {}

  private final Optional<IpAddress> address;
  private final Predicate<MacAddress> isSpeaker;
  private final Predicate<MacAddress> isLocal;
  private final Map<MacAddress, Sighting> sightings = new LinkedHashMap<>();

  /**
   * Creates a watch, which does nothing if the node's address is unknown.
   *
   * @param isLocal tests whether any interface of this node, even an excluded one, has a MAC
   *     address. It may be slow, and is not called on the capture threads
   */
  NodeAddressWatch(
      Optional<IpAddress> address, Predicate<MacAddress> isSpeaker, Predicate<MacAddress> isLocal) {
    this.address = address;
    this.isSpeaker = isSpeaker;
    this.isLocal = isLocal;
  }

  /** Returns the ranges to capture. An empty list stays empty, because it captures everything. */
  List<IpRange> withNodeAddress(Collection<IpRange> pools) {
    List<IpRange> ranges = new ArrayList<>(pools);
    address.filter(own -> !pools.isEmpty()).ifPresent(own -> ranges.add(IpRange.of(own)));
    return ranges;
  }

  void onFrame(Link link, EthernetFrame frame, long now) {
    address
        .flatMap(own -> claimant(frame, own).filter(mac -> isConfigured(own, link)))
        .filter(mac -> link.macs().noneMatch(mac::equals) && !isSpeaker.test(frame.source()))
        .ifPresent(mac -> record(mac, link, now));
  }

  private static boolean isConfigured(IpAddress own, Link link) {
    return link.subnets().stream().anyMatch(subnet -> subnet.address().equals(own));
  }

  /**
   * Returns the MAC address that a frame makes its receivers use for an IP address. Duplicate
   * address detection names none, and a proxy's advertisement lacks the flag Override.
   */
  private static Optional<MacAddress> claimant(EthernetFrame frame, IpAddress own) {
    if (frame.payload() instanceof ArpPacket arp && arp.senderProtocol().equals(own)) {
      return Optional.of(arp.senderHardware());
    }
    if (frame.payload() instanceof NeighborSolicitation asked && asked.source().equals(own)) {
      return Optional.ofNullable(asked.sourceLinkLayer());
    }
    if (frame.payload() instanceof NeighborAdvertisement told
        && told.override()
        && told.target().equals(own)) {
      return Optional.ofNullable(told.targetLinkLayer());
    }
    return Optional.empty();
  }

  private synchronized void record(MacAddress mac, Link link, long now) {
    forgetOld(now);
    if (sightings.size() < MAX_HOSTS || sightings.containsKey(mac)) {
      sightings.put(mac, new Sighting(link, now));
    }
  }

  private void forgetOld(long now) {
    sightings.values().removeIf(sighting -> now - sighting.at() > MEMORY.toNanos());
  }

  private synchronized Map<MacAddress, Sighting> recent(long now) {
    forgetOld(now);
    return new LinkedHashMap<>(sightings);
  }

  private synchronized void forget(MacAddress mac) {
    sightings.remove(mac);
  }

  List<WireProblem> problems(long now) {
    // Forget the node's own cards, which would otherwise look foreign once they are unplugged.
    recent(now).keySet().stream().filter(isLocal).forEach(this::forget);
    return recent(now).entrySet().stream()
        .map(seen -> problem(seen.getKey(), seen.getValue().link()))
        .toList();
  }

  private WireProblem problem(MacAddress foreign, Link link) {
    return new WireProblem(
        WireProblem.Kind.NODE_ADDRESS_IN_USE,
        link.name(),
        "another host, with the MAC address %s, has used this node's IP address %s within the last %d minutes, and can get its traffic; the node's own MAC address on %s is %s"
            .formatted(foreign, address.orElseThrow(), MEMORY.toMinutes(), link.name(), link.mac()),
        "give that host another address; it may be a clone of this node, or the DHCP range may include the nodes");
  }

  /** Returns whether an interface of this node has the MAC address, or that cannot be ruled out. */
  static boolean isOnThisNode(MacAddress mac) {
    try {
      for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (Arrays.equals(device.getHardwareAddress(), mac.toBytes())) {
          return true;
        }
      }
      return false;
    } catch (SocketException e) {
      return true;
    }
  }
}
