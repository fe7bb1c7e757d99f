package io.herald.announcer.standin;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.plan.LinkSelection;
import io.herald.announcer.neighbor.NodeIdentity;
import java.util.List;
import java.util.Map;

/**
 * A node that this speaker stands in for.
 *
 * @param identity as its speaker last reported it
 * @param addresses the addresses that it announces, each with its interfaces
 * @param others the interfaces of other speakers that are known to stand in for it too; empty if
 *     this speaker is not to run the self-test
 * @param port the TCP port that its speaker listened on
 * @param presumedUp whether to answer for it even before this speaker's first probe
 */
public record StandInTarget(
    String node,
    NodeIdentity identity,
    Map<IpAddress, LinkSelection> addresses,
    List<Link> others,
    int port,
    ProbeTurn turn,
    boolean presumedUp) {

  public StandInTarget {
    addresses = Map.copyOf(addresses);
    others = List.copyOf(others);
  }

  /** Whether the node announces {@code address} on {@code link}. */
  boolean announces(IpAddress address, Link link) {
    LinkSelection selection = addresses.get(address);
    return selection != null
        && selection.includes(link.name())
        && link.carrier()
        && link.speaks(address.family());
  }
}
