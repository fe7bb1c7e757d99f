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
 */
public record ProbeTarget(IpAddress address, int port, Set<String> nodes, Role role) {

  /** Why a Service is a target, which decides when it is probed and what its silence means. */
  public enum Role {
    /**
     * The Service {@code default/kubernetes}, which is always probed. Only this Service can make a
     * node fail the check, because users of the cluster could break any other.
     */
    API_SERVER,
    /**
     * A Service whose clients get no answer, or whose annotation asks for probes. It is probed
     * through all nodes, and its own address can move.
     */
    EXAMINED,
    /**
     * A Service that is probed only through a node that seems to have failed. Its answer clears the
     * node, and its silence means nothing.
     */
    WITNESS
  }

  /**
   * The first of the 64 ports from which the forwarding check may send its TCP probes. They lie
   * above Linux's default ephemeral ports and Kubernetes' default node ports.
   */
  public static final int FIRST_SOURCE_PORT = 64000;

  public static final int LAST_SOURCE_PORT = 64063;

  public ProbeTarget {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  /** Creates the target for an {@linkplain Role#EXAMINED examined} Service. */
  public ProbeTarget(IpAddress address, int port, Set<String> nodes) {
    this(address, port, nodes, Role.EXAMINED);
  }

  public static ProbeTarget ofApiServer(IpAddress clusterIp, int port) {
    return new ProbeTarget(clusterIp, port, Set.of(), Role.API_SERVER);
  }

  public boolean apiServer() {
    return role == Role.API_SERVER;
  }

  public boolean isForwardedBy(String node) {
    return nodes.isEmpty() || nodes.contains(node);
  }
}
