package io.herald.actors.routing;

import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.actors.table.AddressEntry;
import java.util.List;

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
}
