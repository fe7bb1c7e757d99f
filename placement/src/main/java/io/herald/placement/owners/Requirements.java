package io.herald.placement.owners;

import io.herald.model.snapshot.Endpoints;
import java.util.List;
import java.util.Optional;

/**
 * A Service's requirements for the node that announces its address.
 *
 * @param advertisements the L2Advertisements that apply to the address's pool and the Service, each
 *     with the nodes that it selects
 * @param requiredLocalEndpoints the Service's endpoints if it has {@code externalTrafficPolicy:
 *     Local}, so that the node must have one of them; otherwise empty
 * @param preferredLocalEndpoints the Service's endpoints if it has the policy {@code Cluster} and
 *     {@code trafficDistribution: PreferSameNode}, so that the node should have one of them;
 *     otherwise empty
 * @param podNode the node that has all pods of all Services at the address, if the address should
 *     be announced there; otherwise empty
 * @param spread whether the Service asks for its connections to be spread over several nodes
 */
record Requirements(
    List<SelectedNodes> advertisements,
    Optional<Endpoints> requiredLocalEndpoints,
    Optional<Endpoints> preferredLocalEndpoints,
    Optional<String> podNode,
    boolean spread) {

  Requirements withPodNode(Optional<String> node) {
    return new Requirements(
        advertisements, requiredLocalEndpoints, preferredLocalEndpoints, node, spread);
  }

  /** Returns these requirements without those that concern the location of the pods. */
  Requirements withoutEndpoints() {
    return new Requirements(
        advertisements, Optional.empty(), Optional.empty(), Optional.empty(), spread);
  }

  /** Returns whether one of the Service's L2Advertisements selects the node. */
  boolean covers(String node) {
    for (SelectedNodes advertisement : advertisements) {
      if (advertisement.includes(node)) {
        return true;
      }
    }
    return false;
  }

  boolean isMetBy(String node) {
    return covers(node)
        && requiredLocalEndpoints.map(all -> all.servingNodes().contains(node)).orElse(true);
  }

  /**
   * Returns whether the Service has {@code externalTrafficPolicy: Local} and all its serving pods
   * on the node are terminating. Such a node may announce the address, but not for much longer.
   */
  boolean requiredPodsAreTerminatingOn(String node) {
    return isMetBy(node)
        && requiredLocalEndpoints.map(all -> !all.readyNodes().contains(node)).orElse(false);
  }

  /**
   * Returns whether the node may announce the address but has no ready pod of a Service with {@code
   * trafficDistribution: PreferSameNode}, so that it would forward the traffic to other nodes.
   */
  boolean preferredPodIsMissingOn(String node) {
    return isMetBy(node)
        && preferredLocalEndpoints.map(all -> !all.readyNodes().contains(node)).orElse(false);
  }

  /**
   * Returns whether the Service has {@code trafficDistribution: PreferSameNode} and the node has no
   * ready pod of it, but still has a terminating pod that serves.
   */
  boolean preferredPodsAreTerminatingOn(String node) {
    return preferredPodIsMissingOn(node)
        && preferredLocalEndpoints.map(all -> all.servingNodes().contains(node)).orElse(false);
  }
}
