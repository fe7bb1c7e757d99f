package io.herald.allocator.placement;

import io.herald.model.snapshot.Endpoints;
import java.util.List;
import java.util.Optional;

/**
 * A Service's requirements for the node that announces its address.
 *
 * @param advertisements the advertisements that cover the address and the Service
 * @param requiredLocalEndpoints the Service's endpoints, if traffic has to stay on the node
 * @param preferredLocalEndpoints the Service's endpoints, if traffic should stay on the node
 * @param spread whether the Service asks to be spread
 */
record Requirements(
    List<SelectedNodes> advertisements,
    Optional<Endpoints> requiredLocalEndpoints,
    Optional<Endpoints> preferredLocalEndpoints,
    boolean spread) {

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

  /** Whether the node meets the requirements only until its pods have terminated. */
  boolean areEndingOn(String node) {
    return isMetBy(node)
        && requiredLocalEndpoints.map(all -> !all.readyNodes().contains(node)).orElse(false);
  }

  /** Whether the node meets the requirements, but would forward the traffic to other nodes. */
  boolean lackAPodOn(String node) {
    return isMetBy(node)
        && preferredLocalEndpoints.map(all -> !all.readyNodes().contains(node)).orElse(false);
  }

  /** Whether the node lacks a ready pod only because its pods are terminating. */
  boolean areDrainingOn(String node) {
    return lackAPodOn(node)
        && preferredLocalEndpoints.map(all -> all.servingNodes().contains(node)).orElse(false);
  }
}
