package io.herald.datapath.netlink;

import static io.herald.datapath.netlink.Netlink.attribute;

import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the kernel's route to an address through netlink. The numeric constants come from
 * linux/rtnetlink.h.
 */
public final class RouteLookup {
  private static final int GET_ROUTE = 26;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final int ROUTE_HEADER = 12;
  private static final int DESTINATION = 1;
  private static final int OUTPUT_INTERFACE = 4;
  private static final int GATEWAY = 5;
  private static final int GATEWAY_OF_OTHER_FAMILY = 18;
  private static final int MAX_REQUEST = 32;

  private RouteLookup() {}

  /**
   * Returns the index of the interface through which a host is reached directly, which is the
   * loopback interface for the node's own addresses. The result is empty if the host is behind a
   * router or has no route.
   */
  public static Optional<Integer> attachedTo(IpAddress host) {
    ByteBuffer body =
        Netlink.buffer(MAX_REQUEST)
            .put(host.isIpv4() ? AF_INET : AF_INET6)
            .put((byte) host.family().bits())
            .position(ROUTE_HEADER);
    Netlink.putAttribute(body, DESTINATION, ByteBuffer.wrap(host.toBytes()));
    List<Integer> interfaces = new ArrayList<>();
    try (Netlink kernel = new Netlink(Netlink.ROUTE)) {
      kernel.request(
          GET_ROUTE,
          Netlink.ACKNOWLEDGE,
          body,
          reply -> directInterface(reply.position(ROUTE_HEADER)).ifPresent(interfaces::add));
    } catch (IOException e) {
      return Optional.empty();
    }
    return interfaces.stream().findFirst();
  }

  private static Optional<Integer> directInterface(ByteBuffer route) {
    ByteBuffer index = attribute(route, OUTPUT_INTERFACE).order(ByteOrder.nativeOrder());
    boolean routed =
        attribute(route, GATEWAY).hasRemaining()
            || attribute(route, GATEWAY_OF_OTHER_FAMILY).hasRemaining();
    return routed || !index.hasRemaining() ? Optional.empty() : Optional.of(index.getInt());
  }
}
