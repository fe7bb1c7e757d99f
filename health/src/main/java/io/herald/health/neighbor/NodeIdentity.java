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
 * What identifies a node on the LAN: the MAC addresses of its interfaces. Its IP addresses only
 * serve as probe targets. An address that several nodes report is never used, because it floats
 * between them or belongs to a private network that exists once on each node.
 *
 * @param host the address that the other speakers connect to, which does not float
 * @param links the node's interfaces; empty if no speaker reports them
 */
public record NodeIdentity(IpAddress host, List<Link> links, Set<IpAddress> sharedAddresses) {

  public NodeIdentity {
    links = List.copyOf(links);
    sharedAddresses = Set.copyOf(sharedAddresses);
  }

  /** The identity of {@code node} among {@code all} nodes. */
  public static NodeIdentity of(SpeakerReport node, Collection<SpeakerReport> all) {
    return of(node.lane().host(), node.links(), all);
  }

  /** The identity of a node that may have no report. */
  public static NodeIdentity of(String host, List<Link> links, Collection<SpeakerReport> all) {
    return new NodeIdentity(IpAddress.parse(host), links, sharedAddresses(all));
  }

  /** Reports with the same host are of one machine, which was renamed. */
  private static Set<IpAddress> sharedAddresses(Collection<SpeakerReport> all) {
    Map<IpAddress, String> holders = new HashMap<>();
    Set<IpAddress> sharedAddresses = new HashSet<>();
    for (SpeakerReport report : all) {
      String host = report.lane().host();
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

  /** Whether the node reports this address. */
  public boolean has(IpAddress address) {
    return host.equals(address) || links.stream().anyMatch(link -> has(link, address));
  }

  private static boolean has(Link link, IpAddress address) {
    return link.subnets().stream().map(Cidr::address).anyMatch(address::equals);
  }

  /**
   * The ways to probe the node from this node's interfaces. An interface that has no subnet in
   * common with any of them is tried from each by its IPv6 link-local address.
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

  /** The path to a host with an unknown MAC address, if {@code local} has a subnet with it. */
  public Optional<NeighborPath> pathTo(IpAddress address, Link local) {
    return source(local, address)
        .map(source -> new NeighborPath(local, Optional.empty(), source, List.of(address)));
  }

  private Optional<NeighborPath> path(Link local, Link remote, boolean linkLocal) {
    // Floating addresses usually have the longest prefix, so they come last.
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

  /** An address of {@code local} that the probed host cannot take for one of its own. */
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
