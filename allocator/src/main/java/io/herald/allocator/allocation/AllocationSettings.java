package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs of allocation other than the cluster snapshot.
 *
 * @param loadBalancerClass the class of the Services that Herald manages; empty for no class
 * @param node the node that events name as their source
 * @param quarantined addresses that hosts on the network use. They are never allocated, and are
 *     removed from Services that have them, unless the host is a node
 */
public record AllocationSettings(
    Optional<String> loadBalancerClass,
    String node,
    Map<IpAddress, Occupant> quarantined,
    MultiAddressGate gate) {

  /** Creates settings for a cluster whose speakers all support several addresses per Service. */
  public AllocationSettings(
      Optional<String> loadBalancerClass, String node, Map<IpAddress, Occupant> quarantined) {
    this(loadBalancerClass, node, quarantined, MultiAddressGate.ALLOW);
  }
}
