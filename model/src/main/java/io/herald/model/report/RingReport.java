package io.herald.model.report;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.LinkSelection;
import java.util.List;

/**
 * The other nodes to which a node has verified that it can pass packets, on one interface and in
 * one IP family. They form a ring: a packet of an unknown TCP connection is passed from one to the
 * next until a node recognizes the connection. Connections on these nodes therefore survive when an
 * address moves to this interface.
 *
 * @param nodes the other nodes, in the order in which a packet visits them
 */
public record RingReport(String link, IpFamily family, List<String> nodes) {

  public RingReport {
    nodes = List.copyOf(nodes);
  }

  /**
   * Returns whether a node can pass packets to the node {@code node} on each of the selected
   * interfaces. If so, an address can move from that node to these interfaces without losing its
   * TCP connections.
   *
   * @param rings the nodes that the passing node has verified, for each of its interfaces and IP
   *     families
   */
  public static boolean allReach(
      List<RingReport> rings, LinkSelection links, IpFamily family, String node) {
    List<RingReport> selected =
        rings.stream().filter(ring -> links.includes(ring.link) && ring.family == family).toList();
    return selected.size() >= Math.max(1, links.names().size())
        && selected.stream().allMatch(ring -> ring.nodes.contains(node));
  }
}
