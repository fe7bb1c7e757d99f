package io.herald.model.spread;

import io.herald.model.snapshot.ServicePort;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TCP and UDP ports of a spread address.
 *
 * @param listed the ports, sorted by protocol and number
 * @param complete whether {@code listed} has all ports of the address's Services. If not, the
 *     traffic for every port number is spread
 */
public record Ports(List<ServicePort> listed, boolean complete) {
  public static final String TCP = "TCP";
  public static final String UDP = "UDP";

  /**
   * The maximum number of ports that are listed for one spread address. It limits the size of the
   * allocator's replicated table of spread addresses.
   */
  public static final int MAX_LISTED = 64;

  public Ports {
    listed =
        listed.stream()
            .distinct()
            .sorted(Comparator.comparing(ServicePort::protocol).thenComparingInt(ServicePort::port))
            .toList();
  }

  /**
   * Returns the TCP and UDP ports among a Service's ports, since only these can be spread. If there
   * are more than {@link #MAX_LISTED}, the result lists only the lowest port of each protocol and
   * is marked as incomplete.
   */
  public static Ports of(List<ServicePort> ports) {
    Ports all = new Ports(ports.stream().filter(Ports::isTcpOrUdp).toList(), true);
    return all.listed.size() <= MAX_LISTED ? all : new Ports(all.lowest(), false);
  }

  public static boolean isTcpOrUdp(ServicePort port) {
    return port.protocol().equals(TCP) || port.protocol().equals(UDP);
  }

  /**
   * Returns the IP protocol number of a TCP or UDP port. The nftables rules use numbers, because
   * Herald's image has no /etc/protocols in which {@code nft} could look up names.
   */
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
