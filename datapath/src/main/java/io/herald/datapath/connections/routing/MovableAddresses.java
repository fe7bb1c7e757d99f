package io.herald.datapath.connections.routing;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.AddressSet;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The layer 2 addresses whose TCP connections must survive a move, and the nodes that may have
 * those connections. A connection stays on the node that accepted it, and its packets are passed
 * from node to node until they reach that node ({@link Ring}).
 *
 * <p>Each speaker derives this from the plan and the speakers' status reports. The node that
 * announces an address, and the standbys that would take it over, pass packets to each other before
 * it moves, so a move waits neither for an nftables change nor for the allocator. Every node has
 * the rules for every address in advance, because a packet that arrived before its rule would reset
 * the connection.
 *
 * @param segments the other nodes behind each interface of this node, for those network segments on
 *     which some node may announce one of the addresses
 */
public record MovableAddresses(
    Set<IpAddress> addresses, Map<LocalView.LinkFamily, Segment> segments) {

  public static final MovableAddresses NONE = new MovableAddresses(Set.of(), Map.of());

  /**
   * The other nodes on one of this node's network segments, for one IP family.
   *
   * @param probed an announced address that serves as the destination IP address of the probes to
   *     these nodes
   * @param predecessors the peers that report that they pass packets directly to this node
   */
  public record Segment(IpAddress probed, List<Ring.Peer> peers, Set<String> predecessors) {}

  /**
   * Returns the layer 2 addresses of the plan, and the nodes that share a network segment with this
   * node.
   */
  public static MovableAddresses of(
      Plan plan, SpeakerReport own, Collection<SpeakerReport> reports) {

    // Leave out addresses that are configured on a node's interface. Such an address never moves,
    // and the nftables rules must not interfere with the node's own traffic.
    AddressSet configured =
        AddressSet.copyOf(
            reports.stream()
                .flatMap(report -> report.links().stream())
                .flatMap(MovableAddresses::addressesOf)
                .toList());
    AddressSet addresses = plan.byAddress().keySet().minus(configured);
    Map<LocalView.LinkFamily, Segment> segments = new HashMap<>();
    for (IpFamily family : IpFamily.values()) {
      AddressSet ofFamily = addresses.of(family);
      for (Link link : own.links()) {
        if (!link.bypassed().contains(family) || isSelected(own.node(), link, plan, ofFamily)) {
          segment(own.node(), link, family, reports, plan, ofFamily)
              .ifPresent(
                  segment -> segments.put(new LocalView.LinkFamily(link.name(), family), segment));
        }
      }
    }
    return new MovableAddresses(addresses, segments);
  }

  private static boolean isSelected(String node, Link link, Plan plan, AddressSet addresses) {
    return addresses.stream()
        .flatMap(address -> plan.assignments().get(address).candidate(node).stream())
        .anyMatch(candidate -> candidate.links().includes(link.name()));
  }

  /** Returns a node's interfaces, first those that its kernel uses for their subnets. */
  private static List<Link> usedFirst(SpeakerReport report, IpFamily family) {
    return report.links().stream()
        .sorted(Comparator.comparing(link -> link.bypassed().contains(family)))
        .toList();
  }

  private static Optional<Segment> segment(
      String self,
      Link own,
      IpFamily family,
      Collection<SpeakerReport> reports,
      Plan plan,
      AddressSet addresses) {
    if (addresses.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Link> links = new HashMap<>(Map.of(self, own));
    List<Ring.Peer> peers = new ArrayList<>();
    Set<String> predecessors = new HashSet<>();
    for (SpeakerReport report : reports) {
      for (Link link : usedFirst(report, family)) {
        Optional<IpAddress> nextHop = nextHop(own, link, family, report.memberId().host());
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
    Predicate<Candidate> isOnSegment =
        candidate ->
            links.containsKey(candidate.node())
                && candidate.links().includes(links.get(candidate.node()).name());
    // Thousands of addresses share a few lists of candidates, so each list is tested once.
    Set<List<Candidate>> tested = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Assignment planned : plan.assignments().values()) {
      if (!tested.contains(planned.candidates()) && addresses.contains(planned.address())) {
        if (planned.candidates().stream().anyMatch(isOnSegment)) {
          return Optional.of(new Segment(planned.address(), peers, predecessors));
        }
        tested.add(planned.candidates());
      }
    }
    return Optional.empty();
  }

  private static boolean passesTo(String node, SpeakerReport report, Link link, IpFamily family) {
    return report.rings().stream()
        .filter(ring -> ring.link().equals(link.name()) && ring.family() == family)
        .anyMatch(ring -> ring.nodes().indexOf(node) == 0);
  }

  /**
   * Returns whether a speaker has loaded the nftables rules that pass packets between nodes, or may
   * still be loading them. A problem in its report is ignored if the report also says that the
   * rules are loaded, because some problems, such as IPVS, only prevent spreading.
   */
  private static boolean mayHaveRules(SpeakerReport report) {
    return report
        .nodeRules()
        .filter(status -> status.problem().isEmpty() || status.settled())
        .isPresent();
  }

  /**
   * Returns the IP address to which this node sends packets for another node's interface, or an
   * empty Optional if the two interfaces share no subnet. For IPv6, the result is a link-local
   * address.
   *
   * @param host the IP address of the other node's speaker
   */
  private static Optional<IpAddress> nextHop(Link own, Link other, IpFamily family, String host) {
    // Prefer the address that the other node's speaker uses, and consider /32 and /128 addresses
    // last, because those may be virtual IPs that move between nodes.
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
