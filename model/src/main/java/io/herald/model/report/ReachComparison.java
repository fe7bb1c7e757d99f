package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Finds the nodes that reach a Service's pods worse than another node does. A Service that fails
 * through all nodes alike counts against none.
 *
 * @param byNode for each node, the result of each probed address
 */
public record ReachComparison(SortedMap<String, Map<IpAddress, PodReach>> byNode) {

  /** An address whose pods answer better through the node {@code reference}. */
  public record Deficit(IpAddress address, String reference) {}

  public Optional<PodReach> reach(String node, IpAddress address) {
    return Optional.ofNullable(byNode.getOrDefault(node, Map.of()).get(address));
  }

  /** Compares the nodes for one address. */
  public Optional<Deficit> deficit(String node, IpAddress address) {
    return reach(node, address)
        .filter(own -> own.isWorseThan(PodReach.REMOTE))
        .flatMap(
            own ->
                byNode.keySet().stream()
                    .filter(other -> reach(other, address).filter(own::isWorseThan).isPresent())
                    .findFirst())
        .map(reference -> new Deficit(address, reference));
  }

  /**
   * Evidence that a node's pod network is broken as a whole. One answer from a pod on another node
   * refutes that, so a Service that filters its clients cannot outweigh one that works.
   */
  public Optional<Deficit> brokenNetwork(String node, IpFamily family) {
    Map<IpAddress, PodReach> own = byNode.getOrDefault(node, Map.of());
    List<IpAddress> probed =
        own.keySet().stream().filter(ipAddress -> ipAddress.family() == family).toList();
    return probed.stream().map(own::get).anyMatch(PodReach.REMOTE::equals)
        ? Optional.empty()
        : probed.stream()
            .flatMap(address -> deficit(node, address).stream())
            .min(Comparator.comparing(Deficit::address));
  }
}
