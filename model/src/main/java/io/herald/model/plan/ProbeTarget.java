package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A TCP port of a Service to which the forwarding check sends probes through other nodes.
 *
 * @param nodes the nodes that forward the port if the Service has {@code externalTrafficPolicy:
 *     Local}; empty if every node forwards it
 * @param apiServer whether the Service is {@code default/kubernetes}. Only this Service can make a
 *     node fail the check, because users of the cluster could break any other
 */
public record ProbeTarget(IpAddress address, int port, Set<String> nodes, boolean apiServer) {

  /**
   * The first of the 64 ports from which the forwarding check may send its TCP probes. They lie
   * above Linux's default ephemeral ports and Kubernetes' default node ports.
   */
  public static final int FIRST_SOURCE_PORT = 64000;

  public static final int LAST_SOURCE_PORT = 64063;

  public ProbeTarget {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  /** Creates the target for any Service other than {@code default/kubernetes}. */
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
