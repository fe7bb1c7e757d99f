package io.herald.datapath;

import io.herald.actors.net.IpFamily;
import io.herald.datapath.rules.LocalView;
import java.util.List;
import java.util.Map;

/**
 * Which TCP connections survive when an ordinary address moves to this node.
 *
 * @param problem why this node cannot load the rules; empty if it can
 * @param nodes for each interface and IP family, the nodes that keep their connections
 */
public record RingStatus(String problem, Map<LocalView.Path, List<String>> nodes) {

  /** Returns whether this node passes packets of an IP family to another node. */
  public boolean reaches(String node, IpFamily family) {
    return nodes.entrySet().stream()
        .anyMatch(ring -> ring.getKey().family() == family && ring.getValue().contains(node));
  }
}
