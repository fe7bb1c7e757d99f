package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.List;

/**
 * The nodes on one network segment that pass a TCP packet around in a circle until it reaches the
 * node that has its connection. This keeps the connections of a layer 2 address alive after the
 * address has moved. The record describes the circle as this node sees it.
 *
 * @param peers all other nodes that exchange probes with this node
 * @param members the peers that take part in the circle, beginning with the one to which this node
 *     passes packets
 * @param unexpectedSenders the members that should pass their packets to some other node than this
 *     one
 */
public record Ring(List<Peer> peers, List<Peer> members, List<Peer> unexpectedSenders) {

  static final Ring EMPTY = new Ring(List.of(), List.of(), List.of());

  /**
   * Another node's interface on the same network segment.
   *
   * @param nextHop the IP address through which packets are passed to that node
   * @param macs the MAC addresses from which the interface may send; a bond has several
   */
  public record Peer(String node, IpAddress nextHop, List<MacAddress> macs) {}
}
