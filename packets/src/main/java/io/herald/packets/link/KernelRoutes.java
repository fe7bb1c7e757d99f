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
import java.util.List;
import java.util.Optional;

/**
 * Finds destinations that this node has no route to. It asks the kernel, so that routing tables,
 * policy rules, unreachable and blackhole routes all count.
 */
public final class KernelRoutes {

  /** Asks the kernel. */
  public interface Lookup {

    /**
     * The source address of a packet to {@code destination}; empty if there is no route.
     *
     * @throws IOException when the kernel could not be asked
     */
    Optional<IpAddress> sourceTowards(IpAddress destination) throws IOException;

    /** Connects a datagram socket, which sends nothing. */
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

  /** Documentation addresses (RFC 5737, 3849), which only the default route covers. */
  private static final List<IpAddress> REMOTE_ADDRESSES =
      List.of(IpAddress.parse("192.0.2.1"), IpAddress.parse("2001:db8::1"));

  private final Lookup lookup;

  KernelRoutes(Lookup lookup) {
    this.lookup = lookup;
  }

  /** Returns an address that only the default route covers. */
  public static IpAddress remoteAddress(IpFamily family) {
    return REMOTE_ADDRESSES.get(family == IpFamily.IPV4 ? 0 : 1);
  }

  /**
   * The routes that an interface with these addresses lacks, for {@link Link#unrouted}.
   *
   * @throws IOException when the kernel could not be asked
   */
  List<Cidr> missing(List<Cidr> subnets) throws IOException {
    List<Cidr> missing = new ArrayList<>();
    for (Cidr subnet : subnets) {
      if (hasNeighbors(subnet) && !hasRouteTo(subnet)) {
        missing.add(new Cidr(subnet.network(), subnet.prefixLength()));
      }
    }
    for (IpAddress remote : REMOTE_ADDRESSES) {
      // A node without IPv6 needs no route for it.
      boolean needed = remote.isIpv4() || subnets.stream().anyMatch(own -> !own.address().isIpv4());
      if (needed && lookup.sourceTowards(remote).isEmpty()) {
        missing.add(Link.EVERYWHERE.get(remote.family()));
      }
    }
    return missing.stream().distinct().sorted(Comparator.comparing(Cidr::address)).toList();
  }

  private static boolean hasNeighbors(Cidr subnet) {
    IpAddress own = subnet.address();
    return !own.isLinkLocal() && subnet.prefixLength() < own.family().bits() - 1;
  }

  /** Tests for the subnet's route. Any other route would select a different source address. */
  private boolean hasRouteTo(Cidr subnet) throws IOException {
    IpAddress neighbor = subnet.network().next();
    if (neighbor.equals(subnet.address())) {
      neighbor = neighbor.next();
    }
    return lookup.sourceTowards(neighbor).filter(subnet::contains).isPresent();
  }
}
