package io.herald.allocator.allocation;

import io.herald.model.api.AddressClaim;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs of allocation other than the cluster snapshot.
 *
 * @param loadBalancerClass the class of the Services that Herald manages; empty for no class
 * @param node the node that events name as their source
 * @param quarantined the addresses that nodes or other hosts on the network use. They are never
 *     allocated. A Service that has one loses it, unless the host is a node
 * @param namespace the namespace from which Herald reads its pools, which messages name; empty if
 *     it is unknown
 * @param claims the addresses that Services have lost recently; see {@link ClaimBook}
 * @param foreign the foreign addresses that Services have already; see {@link ForeignBook}
 */
public record AllocationSettings(
    Optional<String> loadBalancerClass,
    String node,
    Map<IpAddress, Occupant> quarantined,
    Optional<String> namespace,
    Map<ServiceKey, AddressClaim> claims,
    ForeignHolders foreign) {

  /** Creates settings without claims. */
  public AllocationSettings(
      Optional<String> loadBalancerClass,
      String node,
      Map<IpAddress, Occupant> quarantined,
      Optional<String> namespace) {
    this(loadBalancerClass, node, quarantined, namespace, Map.of(), ForeignHolders.NONE);
  }

  /** Creates settings without a namespace and claims. */
  public AllocationSettings(
      Optional<String> loadBalancerClass, String node, Map<IpAddress, Occupant> quarantined) {
    this(loadBalancerClass, node, quarantined, Optional.empty());
  }

  public AllocationSettings withClaims(Map<ServiceKey, AddressClaim> others) {
    return new AllocationSettings(loadBalancerClass, node, quarantined, namespace, others, foreign);
  }

  public AllocationSettings withForeign(ForeignHolders others) {
    return new AllocationSettings(loadBalancerClass, node, quarantined, namespace, claims, others);
  }
}
