package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.List;

/**
 * The nodes among which the connections of ordinary addresses are searched for, on one segment.
 *
 * @param peers the other nodes that exchange probes with this one
 * @param members those to which packets are passed, beginning with the next one
 * @param unexpectedSenders the members that pass their packets to another node than this one
 */
public record Ring(List<Peer> peers, List<Peer> members, List<Peer> unexpectedSenders) {

  static final Ring EMPTY = new Ring(List.of(), List.of(), List.of());

  /** Another node's interface on the segment. A bond can send from several MAC addresses. */
  public record Peer(String node, IpAddress nextHop, List<MacAddress> macs) {}
}
