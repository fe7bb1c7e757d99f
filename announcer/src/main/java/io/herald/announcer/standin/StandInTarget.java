package io.herald.announcer.standin;

import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A node whose speaker is down, and for which this speaker answers ARP and NDP.
 *
 * @param identity as its speaker last reported it
 * @param addresses the addresses that it announces, each with its interfaces
 * @param newClients the addresses of retiring owners whose new clients it gets, as their successor
 * @param otherStandIns the interfaces of other speakers that are known to stand in for it too;
 *     empty if this speaker is not to run the self-test
 * @param port the TCP port that its speaker listened on
 * @param presumedUp whether to answer for it even before this speaker's first probe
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

  /** Every address that is answered for in the node's name. */
  public Stream<IpAddress> allAddresses() {
    return Stream.concat(addresses.keySet().stream(), newClients.keySet().stream());
  }

  /** Whether the node answers for {@code address} on {@code link}. */
  boolean announces(IpAddress address, Link link) {
    LinkSelection selection = addresses.getOrDefault(address, newClients.get(address));
    return selection != null
        && selection.includes(link.name())
        && link.carrier()
        && link.supportsFamily(address.family());
  }
}
