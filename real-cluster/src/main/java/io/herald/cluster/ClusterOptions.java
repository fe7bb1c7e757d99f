package io.herald.cluster;

import io.herald.lab.network.LabException;
import java.nio.file.Path;
import java.util.List;

/**
 * What a cluster is made of.
 *
 * @param nodes how many nodes, up to 189; without one there is an API server to ask
 * @param proxy how kube-proxy forwards
 * @param images archives of images that every node gets before anything is scheduled to it
 * @param kubernetes a version such as 1.29.4, or empty for the one that is built
 * @param clusterNetwork whether node IPs, pod routes, the API server and the speakers are on a
 *     second interface and switch
 * @param controlPlaneNodes how many nodes run the control plane; with 0, it has a host of its own
 */
public record ClusterOptions(
    int nodes,
    ProxyMode proxy,
    List<Path> images,
    String kubernetes,
    boolean clusterNetwork,
    int controlPlaneNodes) {
  public static final int CONTROL_PLANE_NODES = 3;

  public ClusterOptions {
    if (nodes < controlPlaneNodes) {
      throw new LabException(
          "a control plane on the nodes needs at least " + controlPlaneNodes + " nodes");
    }
    images = List.copyOf(images);
  }

  /** A cluster with everything on the LAN. */
  public ClusterOptions(int nodes, ProxyMode proxy, List<Path> images, String kubernetes) {
    this(nodes, proxy, images, kubernetes, false, 0);
  }

  /** Three nodes that forward by iptables, as most clusters do. */
  public static ClusterOptions usual() {
    return new ClusterOptions(3, ProxyMode.iptables, List.of(), "");
  }

  /** The same with these images. */
  public ClusterOptions withImages(List<Path> archives) {
    return new ClusterOptions(
        nodes, proxy, archives, kubernetes, clusterNetwork, controlPlaneNodes);
  }

  /** The same with a separate cluster network, or with everything on the LAN. */
  public ClusterOptions withClusterNetwork(boolean separate) {
    return new ClusterOptions(nodes, proxy, images, kubernetes, separate, controlPlaneNodes);
  }

  /** The same with the control plane on the first three nodes. */
  public ClusterOptions withControlPlaneOnNodes() {
    return new ClusterOptions(
        nodes, proxy, images, kubernetes, clusterNetwork, CONTROL_PLANE_NODES);
  }

  /** A control plane of this version alone. */
  public static ClusterOptions withoutNodes(String kubernetes) {
    return new ClusterOptions(0, ProxyMode.iptables, List.of(), kubernetes);
  }
}
