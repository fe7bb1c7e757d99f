package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The result of checking which nodes may announce one address.
 *
 * @param users the Services that use the address, sorted by name
 * @param eligibleNodes the nodes that may announce the address, by rank
 * @param reason why no node may announce the address, if that is so. Otherwise only its message is
 *     used, as a remark in the explanation of the owner: it says why some Services at the address
 *     are left out, or is empty
 * @param warnings the warning events to publish on the Services
 */
record EvaluatedAddress(
    IpAddress address,
    List<AddressUser> users,
    RankedNodes eligibleNodes,
    Unannounced reason,
    List<Event> warnings) {

  /**
   * Returns whether the connections of all Services at the address are spread over several nodes.
   * Changing the owner of such an address breaks no connection.
   */
  boolean isSpread() {
    return !users.isEmpty() && users.stream().allMatch(user -> user.service().isSpread());
  }

  /**
   * Returns the entry of the named node if it has the label {@code herald.io/retiring} and may keep
   * this address for its existing clients, while the first standby answers new ones. Returns empty
   * for a spread address, which can move without breaking connections.
   */
  Optional<EligibleNode> retiring(String node) {
    return eligibleNodes.retiring(node).filter(eligible -> !isSpread());
  }

  /**
   * Returns whether a Service at the address has {@code trafficDistribution: PreferSameNode} with
   * {@code externalTrafficPolicy: Cluster}, so that the address moves to a node with its pods.
   */
  boolean followsPods() {
    return users.stream()
        .anyMatch(user -> user.requirements().preferredLocalEndpoints().isPresent());
  }

  /**
   * Returns whether a Service at the address has {@code trafficDistribution: PreferSameNode} and
   * only terminating pods on the node.
   */
  boolean hasOnlyTerminatingPodsOn(String node) {
    return users.stream().anyMatch(user -> user.requirements().preferredPodsAreTerminatingOn(node));
  }
}
