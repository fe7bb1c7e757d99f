package io.herald.model.report;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The IP connectivity that a node has for carrying the traffic of one Service address, given as
 * what it lacks: an address in the same subnet, a route to that subnet, or a default route. A node
 * that answers ARP or NDP but cannot carry the traffic is worse than a dead one, since no standby
 * takes over from it.
 *
 * <p>None of the three is strictly required. Nodes may have their addresses outside the pool's
 * subnet, a pool may be in no node's subnet, and a LAN may have no router. So nodes are compared,
 * and an owner yields only to a node that {@linkplain #isBetterThan has everything that it has, and
 * more}. Of two nodes at most one is better, so an address never flaps. If all nodes lack the same
 * things, the owner keeps announcing.
 */
public record IpConnectivity(Set<Capability> missing) {

  public enum Capability {
    /**
     * The announcing interface has an IP address of its own in the subnet of the Service address.
     */
    SUBNET_ADDRESS,
    /**
     * The node has a route to the subnet of the Service address, so that it can reply to clients in
     * that subnet.
     */
    SUBNET_ROUTE,
    /** The node has a default route, so that it can reply to clients behind a router. */
    DEFAULT_ROUTE
  }

  /**
   * How long an owner may lack an interface address or a route before its Service addresses move. A
   * DHCP client or a network manager that reconfigures an interface removes addresses and routes
   * for tens of milliseconds, which should cause no move. After a real loss, a standby should
   * answer within half a second.
   */
  public static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  public static final IpConnectivity COMPLETE = new IpConnectivity(Set.of());

  public static final IpConnectivity NONE = new IpConnectivity(EnumSet.allOf(Capability.class));

  public IpConnectivity {
    missing = missing.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(missing));
  }

  /**
   * Returns the connectivity that a node has for a Service address, on the best of the interfaces
   * that would announce it. If the node has none of those interfaces, the result is {@link #NONE}.
   *
   * @param links all usable interfaces of the node
   * @param selection the interfaces on which the address is announced
   */
  public static IpConnectivity of(List<Link> links, LinkSelection selection, IpAddress address) {
    IpConnectivity best = NONE;
    for (Link link : links) {
      if (selection.includes(link.name())) {
        IpConnectivity connectivity = of(link, address);
        if (connectivity.missing.isEmpty()) {
          return COMPLETE;
        }
        best = connectivity.missing.size() < best.missing.size() ? connectivity : best;
      }
    }
    return best;
  }

  private static IpConnectivity of(Link link, IpAddress address) {
    Set<Capability> missing = EnumSet.noneOf(Capability.class);
    if (!link.isOnLink(address)) {
      missing.add(Capability.SUBNET_ADDRESS);
    }
    for (Cidr unrouted : link.unrouted()) {
      if (unrouted.contains(address)) {
        missing.add(
            unrouted.prefixLength() == 0 ? Capability.DEFAULT_ROUTE : Capability.SUBNET_ROUTE);
      }
    }
    return missing.isEmpty() ? COMPLETE : new IpConnectivity(missing);
  }

  /**
   * Returns whether this node has all the addresses and routes that the other node has for the
   * Service address, and at least one more.
   */
  public boolean isBetterThan(IpConnectivity other) {
    return other.missing.size() > missing.size() && other.missing.containsAll(missing);
  }
}
