package io.herald.packets.link;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the subnet routes and default routes that this node lacks. The class lets the kernel look
 * up sample destinations instead of parsing a routing table, so that all tables, policy rules, and
 * unreachable and blackhole routes are taken into account.
 */
public final class KernelRoutes {

  /** A route lookup in the kernel, which tests can replace. */
  public interface Lookup {

    /**
     * Returns the source address that the kernel selects for a packet to {@code destination}, or an
     * empty result if there is no route.
     *
     * @throws IOException if the lookup itself fails
     */
    Optional<IpAddress> sourceTowards(IpAddress destination) throws IOException;

    /**
     * The real route lookup. It connects a UDP socket to the destination, which makes the kernel
     * select a route and a source address without sending a packet.
     */
    Lookup KERNEL =
        destination -> {
          try (DatagramChannel channel = open(destination.family())) {
            try {
              channel.connect(new InetSocketAddress(destination.toInetAddress(), DISCARD));
            } catch (IOException e) {
              return Optional.empty();
            }
            InetSocketAddress source = (InetSocketAddress) channel.getLocalAddress();
            return Optional.of(IpAddress.of(source.getAddress()));
          }
        };

    private static DatagramChannel open(IpFamily family) throws IOException {
      return DatagramChannel.open(
          family == IpFamily.IPV4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
    }
  }

  private static final int DISCARD = 9;

  /**
   * The sample destinations that test for an IPv4 and an IPv6 default route. They are documentation
   * addresses (RFC 5737, RFC 3849), which normally no other route covers.
   */
  private static final List<IpAddress> REMOTE_ADDRESSES =
      List.of(IpAddress.parse("192.0.2.1"), IpAddress.parse("2001:db8::1"));

  private final Lookup lookup;

  KernelRoutes(Lookup lookup) {
    this.lookup = lookup;
  }

  /**
   * Returns a documentation address of this family. A route lookup for it finds the default route,
   * because normally no other route covers it.
   */
  public static IpAddress remoteAddress(IpFamily family) {
    return REMOTE_ADDRESSES.get(family == IpFamily.IPV4 ? 0 : 1);
  }

  /**
   * Returns the routes that the node lacks for an interface with the addresses {@code subnets}:
   * each of these subnets that has no route, and {@code 0.0.0.0/0} or {@code ::/0} if a default
   * route is missing. The result becomes {@link Link#unrouted}.
   *
   * @throws IOException if a route lookup fails
   */
  List<Cidr> missing(List<Cidr> subnets) throws IOException {
    List<Cidr> missing = new ArrayList<>();
    for (Cidr subnet : subnets) {
      if (hasNeighbors(subnet) && directSource(subnet).isEmpty()) {
        missing.add(new Cidr(subnet.network(), subnet.prefixLength()));
      }
    }
    for (IpAddress remote : REMOTE_ADDRESSES) {
      // Require an IPv6 default route only if the interface has an IPv6 address.
      boolean needed = remote.isIpv4() || subnets.stream().anyMatch(own -> !own.address().isIpv4());
      if (needed && lookup.sourceTowards(remote).isEmpty()) {
        missing.add(Link.DEFAULT_ROUTES.get(remote.family()));
      }
    }
    return missing.stream().distinct().sorted(Comparator.comparing(Cidr::address)).toList();
  }

  /**
   * Returns the IP families in which the kernel reaches one of an interface's {@code subnets}
   * through another interface, whose address it then selects as the source. The result becomes
   * {@link Link#bypassed}.
   *
   * @throws IOException if a route lookup fails
   */
  Set<IpFamily> bypassed(List<Cidr> subnets) throws IOException {
    List<IpAddress> own = subnets.stream().map(Cidr::address).toList();
    Set<IpFamily> families = EnumSet.noneOf(IpFamily.class);
    for (Cidr subnet : subnets) {
      if (hasNeighbors(subnet)
          && directSource(subnet).filter(source -> !own.contains(source)).isPresent()) {
        families.add(subnet.address().family());
      }
    }
    return families;
  }

  private static boolean hasNeighbors(Cidr subnet) {
    IpAddress own = subnet.address();
    return !own.isLinkLocal() && subnet.prefixLength() < own.family().bits() - 1;
  }

  /**
   * Returns the source address of the direct route to {@code subnet}, if there is one, by looking
   * up the route to another address in it. Only the direct route selects a source address in the
   * subnet; any other route, such as the default route, selects one outside.
   */
  private Optional<IpAddress> directSource(Cidr subnet) throws IOException {
    IpAddress neighbor = subnet.network().next();
    if (neighbor.equals(subnet.address())) {
      neighbor = neighbor.next();
    }
    return lookup.sourceTowards(neighbor).filter(subnet::contains);
  }
}
