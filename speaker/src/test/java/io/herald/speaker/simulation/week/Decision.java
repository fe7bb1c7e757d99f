package io.herald.speaker.simulation.week;

import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import java.util.Map;
import java.util.Set;

/**
 * What the allocator knew, and whether it warned, when it gave an address a new owner.
 *
 * @param served the traffic of each Service at the address, by its name
 * @param unready whether no pod was serving
 * @param warned whether an event has said that the move disturbs clients
 */
record Decision(Map<String, Set<Traffic>> served, boolean unready, boolean warned) {
  boolean expects(LoadBalancer service, Traffic traffic) {
    return served.getOrDefault(service.name, Set.of()).contains(traffic);
  }
}
