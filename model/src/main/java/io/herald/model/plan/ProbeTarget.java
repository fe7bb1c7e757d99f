package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A TCP port of a Service that speakers probe through each other's nodes.
 *
 * @param nodes the nodes that forward it under policy Local; empty if every node does
 * @param apiServer whether it is the Service {@code default/kubernetes}. No tenant controls that
 *     one, so it alone can fail a node
 */
public record ProbeTarget(IpAddress address, int port, Set<String> nodes, boolean apiServer) {

  public ProbeTarget {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  /** Creates the target for a tenant's Service. */
  public ProbeTarget(IpAddress address, int port, Set<String> nodes) {
    this(address, port, nodes, false);
  }

  public static ProbeTarget ofApiServer(IpAddress clusterIp, int port) {
    return new ProbeTarget(clusterIp, port, Set.of(), true);
  }

  public boolean isForwardedBy(String node) {
    return nodes.isEmpty() || nodes.contains(node);
  }
}
