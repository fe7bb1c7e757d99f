package io.herald.datapath.netlink;

import static io.herald.datapath.netlink.Netlink.attribute;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Deletes connection tracking entries. The numbers are those of
 * linux/netfilter/nfnetlink_conntrack.h.
 */
public final class Conntrack {
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int ORIGINAL = 1;
  private static final int REPLY = 2;
  private static final int STATUS = 3;
  private static final int ZONE = 18;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_PROTOCOL = 2;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int IPV4_SOURCE = 1;
  private static final int IPV6_SOURCE = 3;
  private static final int SEEN_REPLY = 0x2;
  private static final int AF_INET = 2;
  private static final int UDP = 17;
  private static final int FAMILY_HEADER = 4;

  /** Flows to a Service's address that were translated to a pod's. */
  public record Translation(IpAddress service, IpAddress pod) {}

  private Conntrack() {}

  /**
   * Deletes the UDP flows and the unanswered connections, so that their next packet gets a new pod.
   */
  public static void forget(Set<Translation> translations) throws IOException {
    List<ByteBuffer> deletions = new ArrayList<>();
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      kernel.request(
          GET,
          Netlink.DUMP,
          Netlink.buffer(FAMILY_HEADER).putInt(0),
          entry -> {
            byte family = entry.get(0);
            entry.position(FAMILY_HEADER);
            if (mayMove(entry) && translations.contains(translation(family, entry))) {
              deletions.add(deletion(family, entry));
            }
          });
      for (ByteBuffer deletion : deletions) {
        kernel.request(DELETE, Netlink.ACKNOWLEDGE, deletion, reply -> {});
      }
    }
  }

  /**
   * An established TCP connection may survive a false verdict, and no other pod could continue it.
   */
  private static boolean mayMove(ByteBuffer entry) {
    return (attribute(entry, STATUS).getInt() & SEEN_REPLY) == 0
        || attribute(entry, ORIGINAL, TUPLE_PROTOCOL, PROTOCOL_NUMBER).get() == UDP;
  }

  private static Translation translation(byte family, ByteBuffer entry) {
    int source = family == AF_INET ? IPV4_SOURCE : IPV6_SOURCE;
    int destination = source + 1;
    return new Translation(
        address(attribute(entry, ORIGINAL, TUPLE_IP, destination)),
        address(attribute(entry, REPLY, TUPLE_IP, source)));
  }

  private static IpAddress address(ByteBuffer value) {
    return value.remaining() == Integer.BYTES
        ? new IpAddress(IpFamily.IPV4, 0, Integer.toUnsignedLong(value.getInt()))
        : new IpAddress(IpFamily.IPV6, value.getLong(), value.getLong());
  }

  private static ByteBuffer deletion(byte family, ByteBuffer entry) {
    ByteBuffer body = Netlink.buffer(entry.limit()).put(family).position(FAMILY_HEADER);
    Netlink.putAttribute(body, ORIGINAL | Netlink.NESTED, attribute(entry, ORIGINAL));
    if (attribute(entry, ZONE).hasRemaining()) {
      Netlink.putAttribute(body, ZONE, attribute(entry, ZONE));
    }
    return body;
  }
}
