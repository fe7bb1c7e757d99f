package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The nodes that may announce one address.
 *
 * @param demands the Services that use it, sorted by name
 * @param reason the reason why no node may, if {@code contenders} is empty. Otherwise only its
 *     message counts, which describes another problem or is empty
 */
record Verdict(
    IpAddress address,
    List<Demand> demands,
    Contenders contenders,
    Unannounced reason,
    List<Event> warnings) {

  /** Whether the address is spread over the nodes, so that moving it breaks no connection. */
  boolean isSpread() {
    return !demands.isEmpty() && demands.stream().allMatch(demand -> demand.service().isSpread());
  }

  /** Returns the node if it is retiring and keeps the address for its existing clients. */
  Optional<Contender> retiring(String node) {
    return contenders.retiring(node).filter(contender -> !isSpread());
  }

  /** Whether one of the Services prefers to be served on the same node. */
  boolean followsPods() {
    return demands.stream()
        .anyMatch(demand -> demand.requirements().preferredLocalEndpoints().isPresent());
  }

  /** Whether pods that the address follows are terminating on the node. */
  boolean isDrainingOn(String node) {
    return demands.stream().anyMatch(demand -> demand.requirements().areDrainingOn(node));
  }
}
