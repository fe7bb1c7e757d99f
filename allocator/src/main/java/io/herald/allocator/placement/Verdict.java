package io.herald.allocator.placement;

import io.herald.actors.api.Event;
import io.herald.actors.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * Who may announce one address.
 *
 * @param demands the Services that use it, by name
 * @param cause why nobody may; without meaning if {@code contenders} has nodes
 * @param remark why nobody may, or what else is wrong; may be empty
 */
record Verdict(
    IpAddress address,
    List<Demand> demands,
    Contenders contenders,
    Unannounced.Cause cause,
    String remark,
    List<Event> warnings) {

  /** Whether the address is spread over the nodes, so that moving it breaks no connection. */
  boolean isSpread() {
    return !demands.isEmpty() && demands.stream().allMatch(demand -> demand.service().isSpread());
  }

  /** The node, if it is to keep the address for the clients that it has. */
  Optional<Contender> retiring(String node) {
    return contenders.retiring(node).filter(contender -> !isSpread());
  }

  /** Whether one of the Services prefers to be served on the same node. */
  boolean followsPods() {
    return demands.stream().anyMatch(demand -> demand.terms().near().isPresent());
  }

  /** Whether pods that it follows are terminating on the node. */
  boolean isDrainingOn(String node) {
    return demands.stream().anyMatch(demand -> demand.terms().areDrainingOn(node));
  }
}
