package io.herald.placement.routes;

import io.herald.model.api.Event;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that are advertised over BGP, and the reasons why other Services are not.
 *
 * @param unannounced the reason for each Service to which a BGPAdvertisement applies, but which is
 *     not announced or not served at one of its addresses
 * @param warnings the warning events for all current problems, including those that were already
 *     published
 */
public record RoutingResult(
    List<RoutedAddress> addresses, Map<ServiceKey, Unannounced> unannounced, List<Event> warnings) {

  /**
   * Returns the Services that count as announced over BGP: they have a route, and no problem at any
   * address to which a BGPAdvertisement applies.
   */
  public Set<ServiceKey> services() {
    Set<ServiceKey> services = new HashSet<>();
    addresses.forEach(address -> services.add(address.service()));
    services.removeAll(unannounced.keySet());
    return services;
  }
}
