package io.herald.model.net;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A network interface of a node, as the node's speaker reports it.
 *
 * @param index the kernel's interface index
 * @param arp whether the interface supports ARP, which means that it has the flag BROADCAST and not
 *     NOARP
 * @param subnets the interface's addresses with their prefix lengths, including link-local
 *     addresses
 * @param unrouted those of the subnets to which the node has no route, plus a value of {@link
 *     #DEFAULT_ROUTES} for each IP family in which it has no default route. The list is empty if
 *     the routes are unknown
 * @param memberMacs the MAC addresses of a bond's members, from which some bonding modes send
 * @param bypassed the IP families in which the kernel reaches a subnet of this interface through
 *     another interface. Speakers up to release 0.8.0 report none
 */
public record Link(
    String name,
    int index,
    MacAddress mac,
    boolean carrier,
    boolean arp,
    List<Cidr> subnets,
    List<Cidr> unrouted,
    List<MacAddress> memberMacs,
    Set<IpFamily> bypassed) {

  public static final Map<IpFamily, Cidr> DEFAULT_ROUTES =
      Map.of(
          IpFamily.IPV4, new Cidr(IpAddress.first(IpFamily.IPV4), 0),
          IpFamily.IPV6, new Cidr(IpAddress.first(IpFamily.IPV6), 0));

  public Link {
    subnets = List.copyOf(subnets);
    unrouted = List.copyOf(unrouted);
    memberMacs = List.copyOf(memberMacs);
    bypassed = Set.copyOf(bypassed);
  }

  /** Creates an interface that the kernel uses for all its subnets. */
  public Link(
      String name,
      int index,
      MacAddress mac,
      boolean carrier,
      boolean arp,
      List<Cidr> subnets,
      List<Cidr> unrouted,
      List<MacAddress> memberMacs) {
    this(name, index, mac, carrier, arp, subnets, unrouted, memberMacs, Set.of());
  }

  /** Creates an interface that is not a bond, on a node with no missing routes. */
  public Link(
      String name, int index, MacAddress mac, boolean carrier, boolean arp, List<Cidr> subnets) {
    this(name, index, mac, carrier, arp, subnets, List.of(), List.of());
  }

  /**
   * Orders a node's interfaces in one subnet, the best first: the one that the kernel uses for the
   * subnet, and then by index. A strict {@code rp_filter} drops what arrives on any other.
   */
  public static Comparator<Link> bestFirst(IpFamily family) {
    return Comparator.comparing((Link link) -> link.bypassed.contains(family))
        .thenComparingInt(Link::index);
  }

  public Link bypassedIn(Set<IpFamily> families) {
    return new Link(name, index, mac, carrier, arp, subnets, unrouted, memberMacs, families);
  }

  /** Returns every MAC address that the interface may send from. */
  public Stream<MacAddress> macs() {
    return Stream.concat(Stream.of(mac), memberMacs.stream()).distinct();
  }

  /**
   * Returns whether addresses of this family can be announced on this interface. IPv4 needs ARP,
   * and IPv6 needs a link-local address as the source of neighbor advertisements.
   */
  public boolean supportsFamily(IpFamily family) {
    return family == IpFamily.IPV4
        ? arp
        : subnets.stream().anyMatch(subnet -> subnet.address().isLinkLocal());
  }

  public boolean isOnLink(IpAddress address) {
    return subnets.stream().anyMatch(subnet -> subnet.contains(address));
  }
}
