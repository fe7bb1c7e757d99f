package io.herald.datapath.connections.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes on one network segment that pass a TCP packet around in a circle until it reaches the
 * node that has its connection. This keeps the connections of a layer 2 address alive after the
 * address has moved. The record describes the circle as this node sees it.
 *
 * <p>Up to {@value #MAX_NODES} nodes form one circle for all addresses. On a larger segment, each
 * address has a circle of its own, which consists of its owner, its standbys and its former owners.
 *
 * @param peers all other nodes that exchange probes with this node
 * @param members the peers that take part in the circle, beginning with the one to which this node
 *     passes packets
 * @param unexpectedSenders the members that should pass their packets to some other node than this
 *     one
 * @param byAddress the circle of each address on a large segment. {@code members} and {@code
 *     unexpectedSenders} are then empty
 */
public record Ring(
    List<Peer> peers,
    List<Peer> members,
    List<Peer> unexpectedSenders,
    Map<IpAddress, OfAddress> byAddress) {

  /**
   * The largest number of nodes on a network segment that all take part in passing on a packet of
   * an unknown connection. On a larger segment, a packet visits only its address's owner, standbys
   * and former owners, if all speakers there support that.
   */
  public static final int MAX_NODES = 24;

  /**
   * The maximum number of nodes that a packet visits if its address has a {@link Ring} of its own.
   * It is half of {@link #MAX_NODES}, because such a packet makes two laps.
   */
  public static final int MAX_NODES_OF_ADDRESS = MAX_NODES / 2;

  public static final Ring EMPTY = new Ring(List.of(), List.of(), List.of(), Map.of());

  /**
   * The nodes that pass on the packets of one address on a large network segment: its owner, its
   * standbys and its former owners.
   *
   * @param nextHop the IP address of the node to which this node passes packets
   * @param size the number of nodes, including this one
   */
  public record OfAddress(IpAddress nextHop, int size) {}

  /**
   * Returns a copy in which the packets of each given address visit only its owner, standbys and
   * former owners, instead of all nodes. These nodes keep the order of {@link #members}, which is
   * the same on every node. A packet thus keeps moving in one direction, even while the nodes have
   * different plans.
   */
  Ring dividedAmong(Stream<Assignment> addresses) {
    Map<String, Integer> positions = new HashMap<>();
    members.forEach(member -> positions.put(member.node(), positions.size()));
    Map<IpAddress, OfAddress> circles = new HashMap<>();
    addresses.forEach(
        planned -> {
          List<Integer> others =
              planned
                  .involvedNodes()
                  .distinct()
                  .map(positions::get)
                  .filter(Objects::nonNull)
                  .sorted()
                  .toList();
          if (!others.isEmpty()) {
            int size = Math.min(others.size() + 1, MAX_NODES_OF_ADDRESS);
            circles.put(
                planned.address(), new OfAddress(members.get(others.get(0)).nextHop(), size));
          }
        });
    return new Ring(peers, List.of(), List.of(), circles);
  }

  /**
   * Another node's interface on the same network segment.
   *
   * @param nextHop the IP address through which packets are passed to that node
   * @param macs the MAC addresses from which the interface may send; a bond has several
   */
  public record Peer(String node, IpAddress nextHop, List<MacAddress> macs) {}

  /**
   * The first step of a packet's way around its circle.
   *
   * @param size the number of nodes in the circle, including this one
   */
  public record Hop(MacAddress next, int size) {}

  /** Returns where this node passes an address's packets, unless it is alone in the circle. */
  public Optional<Hop> hop(IpAddress address) {
    OfAddress own = byAddress.get(address);
    return own == null
        ? members.stream().findFirst().map(next -> new Hop(next.macs().get(0), members.size() + 1))
        : peers.stream()
            .filter(peer -> peer.nextHop().equals(own.nextHop()))
            .findFirst()
            .map(next -> new Hop(next.macs().get(0), own.size()));
  }
}
