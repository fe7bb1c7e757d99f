package io.herald.cluster;

import io.herald.lab.network.LabException;
import java.nio.file.Path;
import java.util.List;

/**
 * The options of a cluster.
 *
 * @param nodes the number of nodes, up to 189; with 0, only the control plane runs
 * @param images image archives that every node loads before anything is scheduled to it
 * @param kubernetes a version such as 1.30.3, or empty for the version that is built
 * @param clusterNetwork whether node IPs, pod routes, the API server and the speakers are on a
 *     second interface and switch
 * @param controlPlaneNodes how many nodes run the control plane; with 0, it runs on a separate host
 * @param network the network plugin; {@code proxy} matters only if it comes with kube-proxy
 */
public record ClusterOptions(
    int nodes,
    ProxyMode proxy,
    List<Path> images,
    String kubernetes,
    boolean clusterNetwork,
    int controlPlaneNodes,
    Network network) {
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
    this(nodes, proxy, images, kubernetes, false, 0, Network.PLAIN);
  }

  /** Returns options for three nodes in iptables mode, which most clusters use. */
  public static ClusterOptions usual() {
    return new ClusterOptions(3, ProxyMode.iptables, List.of(), "");
  }

  public ClusterOptions withImages(List<Path> archives) {
    return new ClusterOptions(
        nodes, proxy, archives, kubernetes, clusterNetwork, controlPlaneNodes, network);
  }

  /** Returns a copy with a separate cluster network, or with everything on the LAN. */
  public ClusterOptions withClusterNetwork(boolean separate) {
    return new ClusterOptions(
        nodes, proxy, images, kubernetes, separate, controlPlaneNodes, network);
  }

  public ClusterOptions withNetwork(Network plugin) {
    return new ClusterOptions(
        nodes, proxy, images, kubernetes, clusterNetwork, controlPlaneNodes, plugin);
  }

  /** Returns a copy with the control plane on the first three nodes. */
  public ClusterOptions withControlPlaneOnNodes() {
    return new ClusterOptions(
        nodes, proxy, images, kubernetes, clusterNetwork, CONTROL_PLANE_NODES, network);
  }

  /** Returns options for a control plane of this version, without nodes. */
  public static ClusterOptions withoutNodes(String kubernetes) {
    return new ClusterOptions(0, ProxyMode.iptables, List.of(), kubernetes);
  }
}
