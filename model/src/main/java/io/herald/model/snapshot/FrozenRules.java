package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import java.util.Set;

/**
 * The forwarding rules of a node whose service proxy is down. For an address that is in neither
 * set, the node has no rules, or they have made clients fail for too long.
 *
 * @param current the Service addresses for which the rules count as correct
 * @param doubtful the Service addresses for which the rules may be outdated, but may well still
 *     carry connections
 */
public record FrozenRules(Set<IpAddress> current, Set<IpAddress> doubtful) {

  public FrozenRules {
    current = Set.copyOf(current);
    doubtful = Set.copyOf(doubtful);
  }

  public boolean mayServe(IpAddress address) {
    return current.contains(address) || doubtful.contains(address);
  }
}
