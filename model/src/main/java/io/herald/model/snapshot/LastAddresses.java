package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the annotation from which a Service gets its previous addresses back, such as
 * {@code default/web=192.0.2.1,2001:db8::1}. The value begins with the Service's name, so a copy of
 * the Service under another name has no record. Anyone who may edit the Service can forge it, so it
 * is only a preference.
 */
public final class LastAddresses {

  private LastAddresses() {}

  public static String text(ServiceKey service, List<IpAddress> addresses) {
    return addresses.stream()
        .map(IpAddress::toString)
        .collect(Collectors.joining(",", service + "=", ""));
  }

  /**
   * Returns the addresses that a Service's annotation records as its current or previous ones. Any
   * that cannot be parsed are left out.
   */
  public static List<IpAddress> of(Service service) {
    String prefix = service.key() + "=";
    return ServiceAnnotation.LAST_ADDRESSES
        .of(service)
        .filter(text -> text.startsWith(prefix))
        .stream()
        .flatMap(text -> Stream.of(text.substring(prefix.length()).split(",", -1)))
        .flatMap(address -> IpAddress.tryParse(address).stream())
        .toList();
  }
}
