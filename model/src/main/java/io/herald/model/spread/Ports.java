package io.herald.model.spread;

import io.herald.model.snapshot.ServicePort;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TCP and UDP ports of a spread address.
 *
 * @param listed the ports, in ascending order
 * @param complete whether these are all of them. Otherwise every port is spread
 */
public record Ports(List<ServicePort> listed, boolean complete) {
  public static final String TCP = "TCP";
  public static final String UDP = "UDP";

  /** The ports of an entry that release 0.1.0 wrote. */
  public static final Ports UNKNOWN = new Ports(List.of(), false);

  /** Limits the size of a table entry. */
  public static final int MAX_LISTED = 64;

  public Ports {
    listed =
        listed.stream()
            .distinct()
            .sorted(Comparator.comparing(ServicePort::protocol).thenComparingInt(ServicePort::port))
            .toList();
  }

  /** Selects the ports that can be spread. If there are too many, one of each protocol is kept. */
  public static Ports of(List<ServicePort> ports) {
    Ports all =
        new Ports(
            ports.stream().filter(Ports::isTcpOrUdp).toList(), !ports.contains(ServicePort.UNREAD));
    return all.listed.size() <= MAX_LISTED ? all : new Ports(all.lowest(), false);
  }

  public static boolean isTcpOrUdp(ServicePort port) {
    return port.protocol().equals(TCP) || port.protocol().equals(UDP);
  }

  /** The IP protocol number of a TCP or UDP port. The image has no /etc/protocols for nft. */
  public static int protocolNumber(ServicePort port) {
    return port.protocol().equals(TCP) ? 6 : 17;
  }

  private List<ServicePort> lowest() {
    return Stream.of(TCP, UDP)
        .flatMap(
            protocol -> listed.stream().filter(port -> port.protocol().equals(protocol)).limit(1))
        .toList();
  }
}
