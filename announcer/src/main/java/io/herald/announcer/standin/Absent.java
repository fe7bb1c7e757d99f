package io.herald.announcer.standin;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Link;
import io.herald.actors.plan.LinkSelection;
import java.util.List;
import java.util.Map;

/**
 * A node whose speaker is away.
 *
 * @param node its name
 * @param links its interfaces, as its speaker last reported them
 * @param addresses what it announces, and on which of its interfaces
 * @param others the interfaces of those that answer for it as well, for certain
 * @param port the TCP port that its speaker listened on
 */
public record Absent(
    String node,
    List<Link> links,
    Map<IpAddress, LinkSelection> addresses,
    List<Link> others,
    int port) {

  /** Copies them. */
  public Absent {
    links = List.copyOf(links);
    addresses = Map.copyOf(addresses);
    others = List.copyOf(others);
  }
}
