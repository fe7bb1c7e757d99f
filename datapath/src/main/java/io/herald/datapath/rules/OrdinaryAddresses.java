package io.herald.datapath.rules;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The layer 2 addresses whose connections stay on their node when the address moves. Owners play no
 * part in this, so a move changes no rule.
 *
 * @param segments the interfaces of this node on whose segment any node may announce one of them
 */
public record OrdinaryAddresses(Set<IpAddress> addresses, Map<LocalView.Path, Segment> segments) {

  public static final OrdinaryAddresses NONE = new OrdinaryAddresses(Set.of(), Map.of());

  /**
   * The other nodes on a segment.
   *
   * @param probed the address to which their probes are sent
   * @param predecessors the peers that report this node as the next one in their ring
   */
  public record Segment(IpAddress probed, List<Ring.Peer> peers, Set<String> predecessors) {}

  /** Finds the addresses and the segments for the node of the report {@code own}. */
  public static OrdinaryAddresses of(
      Plan plan, SpeakerReport own, Collection<SpeakerReport> reports) {
    Set<IpAddress> addresses = new HashSet<>(plan.assignments().keySet());
    // A node's own address never moves, and its other traffic must be left alone.
    reports.stream()
        .flatMap(report -> report.links().stream())
        .flatMap(OrdinaryAddresses::addressesOf)
        .forEach(addresses::remove);
    Map<LocalView.Path, Segment> segments = new HashMap<>();
    for (IpFamily family : IpFamily.values()) {
      Map<Candidate, IpAddress> announcers = new LinkedHashMap<>();
      plan.assignments()
          .forEach(
              (address, planned) -> {
                if (address.family() == family && addresses.contains(address)) {
                  planned
                      .candidates()
                      .forEach(candidate -> announcers.putIfAbsent(candidate, address));
                }
              });
      for (Link link : own.links()) {
        segment(own.node(), link, family, reports, announcers)
            .ifPresent(segment -> segments.put(new LocalView.Path(link.name(), family), segment));
      }
    }
    return new OrdinaryAddresses(addresses, segments);
  }

  private static Optional<Segment> segment(
      String self,
      Link own,
      IpFamily family,
      Collection<SpeakerReport> reports,
      Map<Candidate, IpAddress> announcers) {
    Map<String, Link> links = new HashMap<>(Map.of(self, own));
    List<Ring.Peer> peers = new ArrayList<>();
    Set<String> predecessors = new HashSet<>();
    for (SpeakerReport report : reports) {
      for (Link link : report.links()) {
        Optional<IpAddress> nextHop = nextHop(own, link, family, report.lane().host());
        if (mayHaveRules(report)
            && nextHop.isPresent()
            && links.putIfAbsent(report.node(), link) == null) {
          peers.add(new Ring.Peer(report.node(), nextHop.get(), link.macs().toList()));
          if (passesTo(self, report, link, family)) {
            predecessors.add(report.node());
          }
        }
      }
    }
    return announcers.keySet().stream()
        .filter(
            candidate ->
                links.containsKey(candidate.node())
                    && candidate.links().includes(links.get(candidate.node()).name()))
        .findFirst()
        .map(candidate -> new Segment(announcers.get(candidate), peers, predecessors));
  }

  private static boolean passesTo(String node, SpeakerReport report, Link link, IpFamily family) {
    return report.rings().stream()
        .filter(ring -> ring.link().equals(link.name()) && ring.family() == family)
        .anyMatch(ring -> ring.nodes().indexOf(node) == 0);
  }

  /** A settled speaker has its rules, even if a problem such as IPVS keeps it from spreading. */
  private static boolean mayHaveRules(SpeakerReport report) {
    return report
        .dataPath()
        .filter(status -> status.problem().isEmpty() || status.settled())
        .isPresent();
  }

  /** Returns an address of the other interface, if both have different ones in a subnet. */
  private static Optional<IpAddress> nextHop(Link own, Link other, IpFamily family, String host) {
    // The speaker's own address comes first and a host route last, since that one may float.
    List<IpAddress> reachable =
        other.subnets().stream()
            .sorted(
                Comparator.comparing((Cidr subnet) -> !subnet.address().toString().equals(host))
                    .thenComparing(Cidr::prefixLength))
            .map(Cidr::address)
            .filter(address -> own.isOnLink(address) && addressesOf(own).noneMatch(address::equals))
            .toList();
    return !own.arp() || reachable.stream().allMatch(IpAddress::isLinkLocal)
        ? Optional.empty()
        : reachable.stream()
            .filter(family == IpFamily.IPV4 ? IpAddress::isIpv4 : IpAddress::isLinkLocal)
            .findFirst();
  }

  private static Stream<IpAddress> addressesOf(Link link) {
    return link.subnets().stream().map(Cidr::address);
  }
}
