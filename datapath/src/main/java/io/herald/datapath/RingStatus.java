package io.herald.datapath;

import io.herald.model.net.IpFamily;
import io.herald.model.report.RingReport;
import java.util.List;

/**
 * Which TCP connections survive when an ordinary address moves to this node.
 *
 * @param problem why this node cannot load the rules; empty if it can
 * @param rings the nodes that keep their connections, for each interface and IP family
 * @param blocked the rings that are empty although other nodes have the rules
 */
public record RingStatus(String problem, List<RingReport> rings, List<RingReport> blocked) {

  static final RingStatus NONE = new RingStatus("", List.of(), List.of());

  /** Returns whether this node passes packets of an IP family to another node. */
  public boolean reaches(String node, IpFamily family) {
    return rings.stream().anyMatch(ring -> ring.family() == family && ring.nodes().contains(node));
  }
}
