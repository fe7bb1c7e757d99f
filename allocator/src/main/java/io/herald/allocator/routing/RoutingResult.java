package io.herald.allocator.routing;

import io.herald.allocator.placement.Unannounced;
import io.herald.model.api.Event;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that are announced over BGP, and the reasons for the others.
 *
 * @param unannounced the reason for each Service that a BGPAdvertisement covers but that is not
 *     announced at one of its addresses
 * @param warnings all current warnings, including those that were already published
 */
public record RoutingResult(
    List<RoutedAddress> addresses, Map<ServiceKey, Unannounced> unannounced, List<Event> warnings) {

  /** Returns the Services that are announced at all addresses that a BGPAdvertisement covers. */
  public Set<ServiceKey> services() {
    Set<ServiceKey> services = new HashSet<>();
    addresses.forEach(address -> services.add(address.service()));
    services.removeAll(unannounced.keySet());
    return services;
  }
}
