package io.herald.placement.spread;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the layer 2 segments that the nodes share, from the subnets of their interfaces. An address
 * can be spread only among the nodes of one segment. Each run of {@link SpreadPlanner} creates its
 * own instance.
 */
final class Segments {
  /**
   * A node's interface on a layer 2 segment, and the node's own address in the segment's subnet.
   *
   * @param registered whether the Node object lists the address
   */
  record Attachment(Link link, IpAddress address, boolean registered) {
    /**
     * Returns the address to which other nodes pass packets of this family, if the interface has
     * one. For IPv6 it is the link-local address, since that never floats between nodes.
     */
    Optional<IpAddress> nextHop(IpFamily family) {
      return family == IpFamily.IPV4
          ? Optional.of(address).filter(IpAddress::isIpv4)
          : link.subnets().stream().map(Cidr::address).filter(IpAddress::isLinkLocal).findFirst();
    }
  }

  /** The attachments of each node to each subnet. A node with two cards in a subnet has two. */
  private final Map<Cidr, Map<String, List<Attachment>>> segments =
      new TreeMap<>(Comparator.comparing(Cidr::address).thenComparingInt(Cidr::prefixLength));

  /** The interfaces of each node on which clients could arrive. */
  private final Map<String, List<Link>> external = new HashMap<>();

  Segments(Collection<SpeakerReport> speakers, Map<String, Node> nodes) {
    Map<IpAddress, Long> uses =
        speakers.stream()
            .flatMap(speaker -> speaker.links().stream())
            .flatMap(link -> link.subnets().stream())
            .collect(Collectors.groupingBy(Cidr::address, Collectors.counting()));
    for (SpeakerReport speaker : speakers) {
      external.put(
          speaker.node(),
          speaker.links().stream()
              .filter(link -> link.carrier() && !isPrivate(link, uses))
              .toList());
      Set<IpAddress> registered = nodes.get(speaker.node()).addresses();
      for (Link link : speaker.links()) {
        for (Cidr subnet : link.subnets()) {
          IpAddress own = subnet.address();
          // Ignore an address that several nodes have, unless the Node object lists it. Such an
          // address belongs to a node-local bridge, such as docker0, and not to a shared segment.
          if (link.arp()
              && !own.isLinkLocal()
              && (registered.contains(own) || uses.get(own) == 1)) {
            segments
                .computeIfAbsent(
                    new Cidr(subnet.network(), subnet.prefixLength()), unused -> new TreeMap<>())
                .computeIfAbsent(speaker.node(), unused -> new ArrayList<>())
                .add(new Attachment(link, own, registered.contains(own)));
          }
        }
      }
    }
  }

  /**
   * Returns each node's interface on the layer 2 segment where the address's traffic arrives, or an
   * empty map if the announcing nodes share no segment. If they share several, the one whose subnet
   * contains the address wins, then one with a BGP peer, then the one with the most nodes.
   *
   * @param announcers the nodes that announce the address, each with the interfaces that it uses
   * @param routers the addresses of the BGP peers
   */
  SortedMap<String, Attachment> of(
      IpAddress address, Map<String, LinkSelection> announcers, List<IpAddress> routers) {
    return segments.entrySet().stream()
        .filter(segment -> hasAll(segment.getValue(), announcers, address.family()))
        .max(
            Comparator.comparing(
                    (Map.Entry<Cidr, Map<String, List<Attachment>>> segment) ->
                        segment.getKey().contains(address))
                .thenComparing(segment -> routers.stream().anyMatch(segment.getKey()::contains))
                .thenComparingInt(segment -> segment.getValue().size()))
        .map(segment -> chooseAll(segment.getValue(), announcers, address.family()))
        .orElseGet(TreeMap::new);
  }

  private static SortedMap<String, Attachment> chooseAll(
      Map<String, List<Attachment>> segment,
      Map<String, LinkSelection> announcers,
      IpFamily family) {
    SortedMap<String, Attachment> chosen = new TreeMap<>();
    segment.forEach(
        (node, all) ->
            choose(all, announcers.getOrDefault(node, LinkSelection.ALL), family)
                .ifPresent(attachment -> chosen.put(node, attachment)));
    return chosen;
  }

  /**
   * Chooses among a node's interfaces in one subnet as for an address that is not spread. Of that
   * interface's addresses, one that the Node object lists wins, because the others may float.
   */
  private static Optional<Attachment> choose(
      List<Attachment> all, LinkSelection allowed, IpFamily family) {
    return all.stream()
        .filter(attachment -> allowed.includes(attachment.link().name()))
        .min(
            Comparator.comparing((Attachment attachment) -> !attachment.link().carrier())
                .thenComparing(Attachment::link, Link.bestFirst(family))
                .thenComparing(attachment -> !attachment.registered()));
  }

  /**
   * Returns a reason not to spread an address if the node announces it on a second interface
   * besides the given one. Clients could then arrive outside the layer 2 segment in which packets
   * are passed between the nodes.
   */
  Optional<NotSpreadReason> otherInterface(
      IpFamily family, String node, LinkSelection announced, Attachment attachment) {
    return external.get(node).stream()
        .filter(
            link ->
                announced.includes(link.name())
                    && link.supportsFamily(family)
                    && !link.equals(attachment.link()))
        .findFirst()
        .map(link -> NotSpreadReason.severalLinks(node, attachment.link().name(), link.name()));
  }

  private static boolean isPrivate(Link link, Map<IpAddress, Long> uses) {
    List<IpAddress> own =
        link.subnets().stream()
            .map(Cidr::address)
            .filter(address -> !address.isLinkLocal())
            .toList();
    return !own.isEmpty() && own.stream().allMatch(address -> uses.get(address) > 1);
  }

  private static boolean hasAll(
      Map<String, List<Attachment>> segment,
      Map<String, LinkSelection> announcers,
      IpFamily family) {
    return announcers.entrySet().stream()
        .allMatch(
            announcer ->
                choose(
                        segment.getOrDefault(announcer.getKey(), List.of()),
                        announcer.getValue(),
                        family)
                    .flatMap(attachment -> attachment.nextHop(family))
                    .isPresent());
  }
}
