package io.herald.model.net;

import java.util.List;
import java.util.Map;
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
 */
public record Link(
    String name,
    int index,
    MacAddress mac,
    boolean carrier,
    boolean arp,
    List<Cidr> subnets,
    List<Cidr> unrouted,
    List<MacAddress> memberMacs) {

  public static final Map<IpFamily, Cidr> DEFAULT_ROUTES =
      Map.of(
          IpFamily.IPV4, new Cidr(IpAddress.first(IpFamily.IPV4), 0),
          IpFamily.IPV6, new Cidr(IpAddress.first(IpFamily.IPV6), 0));

  public Link {
    subnets = List.copyOf(subnets);
    unrouted = List.copyOf(unrouted);
    memberMacs = List.copyOf(memberMacs);
  }

  /** Creates an interface that is not a bond, on a node with no missing routes. */
  public Link(
      String name, int index, MacAddress mac, boolean carrier, boolean arp, List<Cidr> subnets) {
    this(name, index, mac, carrier, arp, subnets, List.of(), List.of());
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
