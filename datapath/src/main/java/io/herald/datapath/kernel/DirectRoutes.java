package io.herald.datapath.kernel;

import static io.herald.datapath.kernel.Netlink.attribute;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Looks up the interface through which a host is reached without a router. An instance is a copy of
 * the main and the local routing table, read once through netlink, so that looking up many hosts
 * costs no system calls. The numeric constants come from linux/rtnetlink.h.
 */
public final class DirectRoutes {

  /** The index of the loopback interface, which is the same in every network namespace. */
  private static final int LOOPBACK = 1;

  /** The value that marks a route through a gateway. No interface has this index. */
  static final int ROUTED = 0;

  /**
   * The most routes that are kept, because a node may have the full routing table of the internet.
   */
  private static final int MAX_ROUTES = 20_000;

  private static final int GET_ROUTE = 26;
  private static final Map<Byte, IpFamily> FAMILIES =
      Map.of((byte) 2, IpFamily.IPV4, (byte) 10, IpFamily.IPV6);
  private static final int ROUTE_HEADER = 12;
  private static final int PREFIX_LENGTH_OFFSET = 1;
  private static final int TABLE_OFFSET = 4;
  private static final int TYPE_OFFSET = 7;
  private static final int MAIN_TABLE = 254;
  private static final int UNICAST = 1;
  private static final int LOCAL = 2;
  private static final int DESTINATION = 1;
  private static final int OUTPUT_INTERFACE = 4;
  private static final int GATEWAY = 5;
  private static final int GATEWAY_OF_OTHER_FAMILY = 18;

  private final Map<Cidr, Integer> interfaces;
  private final List<Integer> longestFirst;

  DirectRoutes(Map<Cidr, Integer> interfaces) {
    this.interfaces = interfaces;
    longestFirst =
        interfaces.keySet().stream()
            .map(Cidr::prefixLength)
            .distinct()
            .sorted(Comparator.reverseOrder())
            .toList();
  }

  /**
   * Reads the routes of both IP families. Default routes are left out, because they lead to other
   * networks.
   */
  public static DirectRoutes read() throws IOException {
    Map<Cidr, Integer> interfaces = new HashMap<>();
    try (Netlink kernel = new Netlink(Netlink.ROUTE)) {
      kernel.request(
          GET_ROUTE,
          Netlink.DUMP,
          Netlink.buffer(ROUTE_HEADER).position(ROUTE_HEADER),
          reply -> add(reply.position(ROUTE_HEADER), interfaces));
    }
    return new DirectRoutes(interfaces);
  }

  private static void add(ByteBuffer route, Map<Cidr, Integer> interfaces) {
    IpFamily family = FAMILIES.get(route.get(0));
    ByteBuffer destination = attribute(route, DESTINATION);
    ByteBuffer index = attribute(route, OUTPUT_INTERFACE).order(ByteOrder.nativeOrder());
    if (family == null
        || Byte.toUnsignedInt(route.get(TABLE_OFFSET)) < MAIN_TABLE
        || !destination.hasRemaining()) {
      return;
    }
    boolean direct =
        index.hasRemaining()
            && !attribute(route, GATEWAY).hasRemaining()
            && !attribute(route, GATEWAY_OF_OTHER_FAMILY).hasRemaining();
    Cidr subnet =
        new Cidr(
            NfTables.address(destination, family),
            Byte.toUnsignedInt(route.get(PREFIX_LENGTH_OFFSET)));
    if (route.get(TYPE_OFFSET) == LOCAL) {
      interfaces.put(subnet, LOOPBACK);
    } else if (route.get(TYPE_OFFSET) == UNICAST && interfaces.size() < MAX_ROUTES) {
      interfaces.putIfAbsent(subnet, direct ? index.getInt() : ROUTED);
    }
  }

  /**
   * Returns the index of the interface through which a host is reached directly, which is the
   * loopback interface for the node's own addresses. The result is empty if the host is behind a
   * router or has no route.
   */
  public Optional<Integer> attachedTo(IpAddress host) {
    return longestFirst.stream()
        .filter(length -> length <= host.family().bits())
        .map(length -> interfaces.get(new Cidr(host, length).masked()))
        .filter(Objects::nonNull)
        .findFirst()
        .filter(index -> index != ROUTED);
  }
}
