package io.herald.model.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.AddressEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An address of a Service that is announced over BGP. An address that several Services share has
 * one entry for each Service.
 *
 * @param offers the route attributes and the nodes with which the address is announced, at least
 *     one
 */
public record RoutedAddress(IpAddress address, ServiceKey service, List<Offer> offers)
    implements AddressEntry {

  public RoutedAddress {
    offers = List.copyOf(offers);
  }

  /**
   * Returns the entries with only one Service for each combination of address and route attributes.
   * This makes the replicated BGP table smaller if many Services share an address. The routes stay
   * the same, since speakers only display the Services' names.
   */
  public static List<RoutedAddress> withoutFurtherServices(List<RoutedAddress> entries) {
    Map<Map.Entry<IpAddress, List<Offer>>, RoutedAddress> first = new LinkedHashMap<>();
    entries.forEach(entry -> first.putIfAbsent(Map.entry(entry.address, entry.offers), entry));
    return List.copyOf(first.values());
  }
}
