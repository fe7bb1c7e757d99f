package io.herald.allocator.allocation;

import io.herald.actors.net.IpAddress;
import java.util.Map;
import java.util.Optional;

/**
 * What allocation depends on besides the cluster.
 *
 * @param loadBalancerClass the class of the Services that are ours; empty for those without a class
 * @param node the node that events name as their source
 * @param quarantined addresses that hosts on the network have. They are never given out, and are
 *     taken from Services that have them, unless the host is a node
 */
public record AllocationSettings(
    Optional<String> loadBalancerClass,
    String node,
    Map<IpAddress, Occupant> quarantined,
    MultiAddressGate several) {

  /** For clusters in which every speaker knows Services with several addresses. */
  public AllocationSettings(
      Optional<String> loadBalancerClass, String node, Map<IpAddress, Occupant> quarantined) {
    this(loadBalancerClass, node, quarantined, MultiAddressGate.GIVEN);
  }
}
