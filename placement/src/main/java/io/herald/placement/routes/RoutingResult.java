package io.herald.placement.routes;

import io.herald.model.api.Event;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Returns this result with all that concerns the given Services replaced by {@code part}. */
  RoutingResult replacing(Set<ServiceKey> services, RoutingResult part) {
    if (services.isEmpty()) {
      return this;
    }
    Map<Boolean, List<RoutedAddress>> replaced =
        addresses.stream()
            .collect(Collectors.partitioningBy(route -> services.contains(route.service())));
    return new RoutingResult(
        replaced.get(true).equals(part.addresses)
            ? addresses
            : Stream.concat(replaced.get(false).stream(), part.addresses.stream())
                .sorted(Comparator.comparing(RoutedAddress::service))
                .toList(),
        PersistentMap.copyOf(unannounced).updated(services, part.unannounced::get),
        Stream.concat(
                warnings.stream()
                    .filter(event -> !services.contains(ServiceKey.of(event.regarding()))),
                part.warnings.stream())
            .toList());
  }

  Set<Object> facts() {
    return Stream.of(addresses, unannounced.entrySet(), warnings)
        .flatMap(Collection::stream)
        .collect(Collectors.toSet());
  }
}
