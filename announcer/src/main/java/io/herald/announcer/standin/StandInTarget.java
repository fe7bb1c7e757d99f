package io.herald.announcer.standin;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.plan.LinkSelection;
import java.util.List;
import java.util.Map;

/**
 * A node that this speaker stands in for.
 *
 * @param links its interfaces, as its speaker last reported them
 * @param addresses the addresses that it announces, each with its interfaces
 * @param others the interfaces of other speakers that are known to stand in for it too
 * @param port the TCP port that its speaker listened on
 */
public record StandInTarget(
    String node,
    List<Link> links,
    Map<IpAddress, LinkSelection> addresses,
    List<Link> others,
    int port) {

  public StandInTarget {
    links = List.copyOf(links);
    addresses = Map.copyOf(addresses);
    others = List.copyOf(others);
  }
}
