package io.herald.model.report;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.LinkSelection;
import java.util.List;

/**
 * The nodes to which a speaker has verified that it can pass packets, on one interface and in one
 * IP family. Their TCP connections survive when an address moves to that interface.
 *
 * @param nodes these nodes, in the order in which a packet visits them
 */
public record RingReport(String link, IpFamily family, List<String> nodes) {

  public RingReport {
    nodes = List.copyOf(nodes);
  }

  /** Returns whether a speaker with these rings reaches a node on all the selected interfaces. */
  public static boolean allReach(
      List<RingReport> rings, LinkSelection links, IpFamily family, String node) {
    List<RingReport> selected =
        rings.stream().filter(ring -> links.includes(ring.link) && ring.family == family).toList();
    return selected.size() >= Math.max(1, links.names().size())
        && selected.stream().allMatch(ring -> ring.nodes.contains(node));
  }
}
