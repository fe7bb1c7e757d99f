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
 * The things that a node lacks to carry the traffic of an address, other than an interface to
 * answer on. A node that answers but cannot carry traffic is worse than a dead one, since no
 * standby takes over from it.
 *
 * <p>None of these is strictly required. Nodes may have their addresses outside the pool's subnet,
 * a pool may be in no node's subnet, and a LAN may have no router: what all nodes lack is not
 * needed. So nodes are compared, and a node yields only to one that {@linkplain #isBetterThan has
 * everything that it has, and more}. Of two nodes at most one is better, so an address never flaps.
 * If all nodes lack the same things, the owner keeps announcing.
 */
public record Fitness(Set<Need> missing) {

  public enum Need {
    /** An address on that interface in the subnet of the announced address. */
    ADDRESS,
    /** A route to the hosts of that subnet. */
    NEIGHBORS,
    /** A default route, to answer clients beyond a router. */
    DEFAULT_ROUTE
  }

  /**
   * How long a node may lack something before its addresses move. A DHCP client or a network
   * manager that reconfigures an interface removes addresses and routes for tens of milliseconds; a
   * standby should answer within half a second.
   */
  public static final Duration TOLERATED = Duration.ofMillis(200);

  public static final Fitness COMPLETE = new Fitness(Set.of());

  public static final Fitness NONE = new Fitness(EnumSet.allOf(Need.class));

  public Fitness {
    missing = missing.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(missing));
  }

  /**
   * The fitness of a node with these interfaces.
   *
   * @param links all usable interfaces of the node
   * @param selection the interfaces on which the address is announced
   */
  public static Fitness of(List<Link> links, LinkSelection selection, IpAddress address) {
    Fitness best = NONE;
    for (Link link : links) {
      if (selection.includes(link.name())) {
        Fitness fitness = of(link, address);
        if (fitness.missing.isEmpty()) {
          return COMPLETE;
        }
        best = fitness.missing.size() < best.missing.size() ? fitness : best;
      }
    }
    return best;
  }

  private static Fitness of(Link link, IpAddress address) {
    Set<Need> missing = EnumSet.noneOf(Need.class);
    if (!link.isOnLink(address)) {
      missing.add(Need.ADDRESS);
    }
    for (Cidr unrouted : link.unrouted()) {
      if (unrouted.contains(address)) {
        missing.add(unrouted.prefixLength() == 0 ? Need.DEFAULT_ROUTE : Need.NEIGHBORS);
      }
    }
    return missing.isEmpty() ? COMPLETE : new Fitness(missing);
  }

  /** Whether this node lacks a strict subset of what the other one lacks. */
  public boolean isBetterThan(Fitness other) {
    return other.missing.size() > missing.size() && other.missing.containsAll(missing);
  }
}
