package io.herald.health.neighbor;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses by which a node is probed and recognized on the LAN. The MAC addresses of its
 * interfaces identify the node, and its IP addresses only serve as probe targets.
 *
 * @param host the node's IP address to which the other speakers connect. It never moves to another
 *     node
 * @param links the node's interfaces; empty if no speaker reports them
 * @param sharedAddresses the IP addresses that several nodes report. Probes avoid them, because
 *     such an address either floats between the nodes or belongs to a private network that exists
 *     once on each node
 */
public record NodeIdentity(IpAddress host, List<Link> links, Set<IpAddress> sharedAddresses) {

  public NodeIdentity {
    links = List.copyOf(links);
    sharedAddresses = Set.copyOf(sharedAddresses);
  }

  /**
   * Returns the identity of a node from its speaker's report. The reports of {@code all} speakers
   * show which IP addresses several nodes share.
   */
  public static NodeIdentity of(SpeakerReport node, Collection<SpeakerReport> all) {
    return of(node.memberId().host(), node.links(), all);
  }

  /**
   * Returns the identity of the node with the IP address {@code host}, which need not run a
   * speaker. The reports of {@code all} speakers show which IP addresses several nodes share.
   */
  public static NodeIdentity of(String host, List<Link> links, Collection<SpeakerReport> all) {
    return new NodeIdentity(IpAddress.parse(host), links, sharedAddresses(all));
  }

  /**
   * Returns the IP addresses that more than one machine reports on its interfaces. Reports with the
   * same speaker address count as one machine, which has been renamed.
   */
  private static Set<IpAddress> sharedAddresses(Collection<SpeakerReport> all) {
    Map<IpAddress, String> holders = new HashMap<>();
    Set<IpAddress> sharedAddresses = new HashSet<>();
    for (SpeakerReport report : all) {
      String host = report.memberId().host();
      for (Link link : report.links()) {
        for (Cidr subnet : link.subnets()) {
          if (!holders.computeIfAbsent(subnet.address(), unused -> host).equals(host)) {
            sharedAddresses.add(subnet.address());
          }
        }
      }
    }
    return sharedAddresses;
  }

  public boolean has(IpAddress address) {
    return host.equals(address) || links.stream().anyMatch(link -> has(link, address));
  }

  private static boolean has(Link link, IpAddress address) {
    return link.subnets().stream().map(Cidr::address).anyMatch(address::equals);
  }

  /**
   * Returns the paths on which the node can be probed from {@code ownLinks}, the interfaces of this
   * speaker's node. A remote interface that shares no subnet with any of them is probed at its IPv6
   * link-local address from each of them.
   */
  public List<NeighborPath> paths(Collection<Link> ownLinks) {
    List<Link> own =
        ownLinks.stream()
            .filter(Link::carrier)
            .sorted(Comparator.comparingInt(Link::index))
            .toList();
    if (links.isEmpty()) {
      return own.stream()
          .filter(local -> !host.isLinkLocal())
          .flatMap(local -> pathTo(host, local).stream())
          .toList();
    }
    List<NeighborPath> paths = new ArrayList<>();
    for (Link remote : links.stream().sorted(Comparator.comparingInt(Link::index)).toList()) {
      if (remote.carrier()) {
        List<NeighborPath> bySubnet = paths(own, remote, false);
        paths.addAll(bySubnet.isEmpty() ? paths(own, remote, true) : bySubnet);
      }
    }
    return paths;
  }

  private List<NeighborPath> paths(List<Link> own, Link remote, boolean linkLocal) {
    return own.stream().flatMap(local -> path(local, remote, linkLocal).stream()).toList();
  }

  /**
   * Returns the path for probing a host whose MAC address is unknown, if its IP address is on a
   * subnet of the interface {@code local}.
   */
  public Optional<NeighborPath> pathTo(IpAddress address, Link local) {
    return source(local, address)
        .map(source -> new NeighborPath(local, Optional.empty(), source, List.of(address)));
  }

  private Optional<NeighborPath> path(Link local, Link remote, boolean linkLocal) {
    // Order the remote addresses by preference: IPv4 first, then the address of the node's speaker,
    // then the shortest prefix. Floating addresses usually have the longest prefix, and so come
    // last.
    List<IpAddress> usable =
        remote.subnets().stream()
            .sorted(
                Comparator.comparing((Cidr subnet) -> !subnet.address().isIpv4())
                    .thenComparing(subnet -> !subnet.address().equals(host))
                    .thenComparing(Cidr::prefixLength))
            .map(Cidr::address)
            .filter(address -> address.isLinkLocal() == linkLocal && !has(local, address))
            .filter(address -> address.equals(host) || !sharedAddresses.contains(address))
            .filter(address -> source(local, address).isPresent())
            .toList();
    if (usable.isEmpty()) {
      return Optional.empty();
    }
    IpAddress first = usable.get(0);
    Optional<IpAddress> source = source(local, first);
    List<IpAddress> targets =
        first.equals(host)
            ? List.of(host)
            : usable.stream().filter(address -> source(local, address).equals(source)).toList();
    return source.map(from -> new NeighborPath(local, Optional.of(remote), from, targets));
  }

  /**
   * Returns the source address for a probe of {@code target} from the interface {@code local}.
   * Addresses that other nodes also have are skipped, because the probed host could mistake them
   * for its own.
   */
  private Optional<IpAddress> source(Link local, IpAddress target) {
    if (!local.supportsFamily(target.family()) || !local.isOnLink(target)) {
      return Optional.empty();
    }
    return local.subnets().stream()
        .filter(own -> target.isIpv4() ? own.contains(target) : own.address().isLinkLocal())
        .map(Cidr::address)
        .filter(own -> !sharedAddresses.contains(own) && !has(own))
        .findFirst();
  }
}
