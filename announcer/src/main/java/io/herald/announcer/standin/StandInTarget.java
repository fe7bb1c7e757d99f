package io.herald.announcer.standin;

import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A node whose speaker is down, with everything that this speaker needs to probe the node and to
 * answer ARP and NDP for it.
 *
 * @param identity the node's interfaces and IP addresses, as its speaker last reported them
 * @param addresses the addresses that the node owns, each with the interfaces that it is announced
 *     on
 * @param newClients the addresses whose owner is being drained and for which the node is the next
 *     owner, so that new clients are directed to it
 * @param otherStandIns the interfaces of other speakers that also stand in for the node, in the
 *     order in which {@code StandInSelfTest} asks them; empty if this speaker should not run that
 *     test
 * @param port the TCP port that the node's speaker listened on
 * @param turn the time slots in which this speaker probes the node
 * @param presumedUp whether to answer for the node even before it has replied to a probe, because
 *     the forwarding check has reached it at its MAC addresses
 */
public record StandInTarget(
    String node,
    NodeIdentity identity,
    Map<IpAddress, LinkSelection> addresses,
    Map<IpAddress, LinkSelection> newClients,
    List<Link> otherStandIns,
    int port,
    ProbeTurn turn,
    boolean presumedUp) {

  public StandInTarget {
    addresses = Map.copyOf(addresses);
    newClients = Map.copyOf(newClients);
    otherStandIns = List.copyOf(otherStandIns);
  }

  /**
   * Returns all addresses for which this speaker answers with the node's MAC address: those that
   * the node owns, and those for which it takes new clients from an owner that is being drained.
   */
  public Stream<IpAddress> allAddresses() {
    return Stream.concat(addresses.keySet().stream(), newClients.keySet().stream());
  }

  /**
   * Returns whether the node serves {@code address} on its interface {@code link}. The interface
   * must be selected for the address, have a carrier and support the address's IP family.
   */
  boolean announces(IpAddress address, Link link) {
    LinkSelection selection = addresses.getOrDefault(address, newClients.get(address));
    return selection != null
        && selection.includes(link.name())
        && link.carrier()
        && link.supportsFamily(address.family());
  }
}
