package io.herald.model.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.AddressEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An address of a Service that is announced over BGP. An address that several Services share has
 * one entry for each.
 *
 * @param offers how it is announced, at least one
 */
public record RoutedAddress(IpAddress address, ServiceKey service, List<Offer> offers)
    implements AddressEntry {

  public RoutedAddress {
    offers = List.copyOf(offers);
  }

  /**
   * Keeps one of the Services that announce an address in the same way. The routes stay the same,
   * since speakers only display the names.
   */
  public static List<RoutedAddress> withoutFurtherServices(List<RoutedAddress> entries) {
    Map<Map.Entry<IpAddress, List<Offer>>, RoutedAddress> first = new LinkedHashMap<>();
    entries.forEach(entry -> first.putIfAbsent(Map.entry(entry.address, entry.offers), entry));
    return List.copyOf(first.values());
  }
}
