package io.herald.datapath.connections;

import io.herald.model.net.IpFamily;
import io.herald.model.report.RingReport;
import java.util.List;

/**
 * Describes which TCP connections survive when a layer 2 address that is not spread moves to this
 * node. A connection survives if this node can pass its packets to the node that accepted it.
 *
 * @param problem why this node cannot load Herald's nftables rules, or an empty string if it can
 * @param rings the nodes to which packets can be passed, for each interface and IP family
 * @param blocked the nodes that return no probes although they have those rules, for each interface
 *     and IP family
 */
public record RingStatus(String problem, List<RingReport> rings, List<RingReport> blocked) {

  static final RingStatus NONE = new RingStatus("", List.of(), List.of());

  /**
   * Returns whether this node can pass packets of an IP family to the given node, so that the
   * connections on that node survive when an address moves here.
   */
  public boolean reaches(String node, IpFamily family) {
    return rings.stream().anyMatch(ring -> ring.family() == family && ring.nodes().contains(node));
  }
}
