package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Finds the nodes through which a Service's pods answer probes worse than through another node. A
 * Service that fails through all nodes alike counts against none of them.
 *
 * @param byNode for each node, which pods of each probed address answer through it
 */
public record ReachComparison(SortedMap<String, Map<IpAddress, PodReach>> byNode) {

  /**
   * A finding that the pods behind an address answer probes better through the node {@code
   * reference} than through the node that is being judged.
   */
  public record Deficit(IpAddress address, String reference) {}

  public Optional<PodReach> reach(String node, IpAddress address) {
    return Optional.ofNullable(byNode.getOrDefault(node, Map.of()).get(address));
  }

  /**
   * Returns another node through which the pods behind this address answer probes better than
   * through {@code node}, if there is one.
   */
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
   * Returns evidence that a node's pod network is broken for a whole IP family: an address whose
   * pods answer probes better through another node. The result is empty if this node reaches a pod
   * on another node for any address of the family. One answer proves that the network works,
   * whereas silence may only mean that a Service filters its clients.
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
