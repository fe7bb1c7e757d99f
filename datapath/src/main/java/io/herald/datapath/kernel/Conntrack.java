package io.herald.datapath.kernel;

import static io.herald.datapath.kernel.Netlink.attribute;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.TcpConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads and deletes the kernel's connection tracking entries through netlink, which needs {@code
 * NET_ADMIN}. The numeric constants come from linux/netfilter/nfnetlink_conntrack.h.
 */
public final class Conntrack {
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int ORIGINAL = 1;
  private static final int REPLY = 2;
  private static final int STATUS = 3;
  private static final int PROTOCOL_INFO = 4;
  private static final int TIMEOUT = 7;
  private static final int ZONE = 18;
  private static final int FILTER = 25;
  private static final int FILTER_REPLY_FLAGS = 2;
  private static final int FILTER_BY_SOURCE = 0x1;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_PROTOCOL = 2;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int SOURCE_PORT = 2;
  private static final int DESTINATION_PORT = 3;
  private static final int IPV4_SOURCE = 1;
  private static final int IPV6_SOURCE = 3;
  private static final int TCP_INFO = 1;
  private static final int TCP_STATE = 1;
  private static final int TCP_CLIENT_FLAGS = 4;
  private static final int TCP_SERVER_FLAGS = 5;
  private static final int DATA_UNACKNOWLEDGED = 0x10;
  private static final int ESTABLISHED = 3;
  private static final int TIME_WAIT = 7;
  private static final int SEEN_REPLY = 0x2;
  private static final int ASSURED = 0x4;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int MAX_REQUEST = 128;
  private static final int FAMILY_HEADER = 4;

  private Conntrack() {}

  /**
   * Returns the conntrack entries of those connections that have one, without reading the whole
   * table.
   */
  public static Map<TcpConnection, Flow> find(Collection<TcpConnection> connections)
      throws IOException {
    Map<TcpConnection, Flow> flows = new HashMap<>();
    requestEach(
        GET,
        connections,
        (connection, entry) -> flows.put(connection, flow(entry.position(FAMILY_HEADER))));
    return flows;
  }

  /**
   * Deletes the conntrack entries of those of these connections that are in the state TIME_WAIT.
   */
  public static void deleteIfClosed(Collection<TcpConnection> connections) throws IOException {
    List<TcpConnection> closed = new ArrayList<>();
    requestEach(
        GET,
        connections,
        (connection, entry) -> {
          ByteBuffer state =
              attribute(entry.position(FAMILY_HEADER), PROTOCOL_INFO, TCP_INFO, TCP_STATE);
          if (state.hasRemaining() && state.get() == TIME_WAIT) {
            closed.add(connection);
          }
        });
    delete(closed);
  }

  private static void requestEach(
      int type,
      Collection<TcpConnection> connections,
      BiConsumer<TcpConnection, ByteBuffer> replies)
      throws IOException {
    if (connections.isEmpty()) {
      return;
    }
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      for (TcpConnection connection : connections) {
        kernel.request(
            type,
            Netlink.ACKNOWLEDGE,
            selection(connection),
            reply -> replies.accept(connection, reply));
      }
    }
  }

  /** Returns the body of a request that selects the entry of one connection. */
  private static ByteBuffer selection(TcpConnection connection) {
    boolean ipv4 = connection.source().isIpv4();
    int source = ipv4 ? IPV4_SOURCE : IPV6_SOURCE;
    ByteBuffer addresses = Netlink.buffer(MAX_REQUEST);
    Netlink.putAttribute(addresses, source, ByteBuffer.wrap(connection.source().toBytes()));
    Netlink.putAttribute(
        addresses, source + 1, ByteBuffer.wrap(connection.destination().toBytes()));
    ByteBuffer ports = Netlink.buffer(MAX_REQUEST);
    Netlink.putAttribute(ports, PROTOCOL_NUMBER, ByteBuffer.wrap(new byte[] {Flow.TCP}));
    Netlink.putAttribute(ports, SOURCE_PORT, port(connection.sourcePort()));
    Netlink.putAttribute(ports, DESTINATION_PORT, port(connection.destinationPort()));
    ByteBuffer tuple = Netlink.buffer(MAX_REQUEST);
    Netlink.putAttribute(tuple, TUPLE_IP | Netlink.NESTED, addresses.flip());
    Netlink.putAttribute(tuple, TUPLE_PROTOCOL | Netlink.NESTED, ports.flip());
    ByteBuffer body =
        Netlink.buffer(MAX_REQUEST).put((byte) (ipv4 ? AF_INET : AF_INET6)).position(FAMILY_HEADER);
    Netlink.putAttribute(body, ORIGINAL | Netlink.NESTED, tuple.flip());
    return body;
  }

  private static ByteBuffer port(int number) {
    return ByteBuffer.allocate(Short.BYTES).putChar(0, (char) number);
  }

  public static void forEach(Consumer<Flow> consumer) throws IOException {
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      dump(kernel, wholeTable(), entry -> consumer.accept(flow(entry)));
    }
  }

  /**
   * Deletes the conntrack entries that match the predicate, and returns their number. Each one is
   * deleted through a second socket while the table is read, because there can be millions.
   *
   * @param pods the pods whose entries are tested, or an empty set to test all entries. The kernel
   *     walks through its table once for each pod, which is much faster than sending all of it
   */
  public static int delete(Set<IpAddress> pods, Predicate<Flow> unwanted) throws IOException {
    AtomicInteger count = new AtomicInteger();
    try (Netlink reader = new Netlink(Netlink.NETFILTER);
        Netlink writer = new Netlink(Netlink.NETFILTER)) {
      Consumer<ByteBuffer> visitor =
          entry -> {
            if (unwanted.test(flow(entry))) {
              delete(writer, entry);
              count.incrementAndGet();
            }
          };
      if (pods.isEmpty()) {
        dump(reader, wholeTable(), visitor);
      } else {
        dump(reader, pods, visitor);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return count.get();
  }

  /** Deletes the conntrack entries of these connections, without reading the whole table. */
  public static void delete(Collection<TcpConnection> connections) throws IOException {
    requestEach(DELETE, connections, (connection, reply) -> {});
  }

  private static void delete(Netlink kernel, ByteBuffer entry) {
    try {
      kernel.request(DELETE, Netlink.ACKNOWLEDGE, deletion(entry.get(0), entry), reply -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Passes the netlink message of each conntrack entry to the consumer, with the buffer positioned
   * at the first attribute.
   */
  private static void dump(Netlink kernel, ByteBuffer request, Consumer<ByteBuffer> entries)
      throws IOException {
    kernel.request(
        GET, Netlink.DUMP, request, entry -> entries.accept(entry.position(FAMILY_HEADER)));
  }

  /**
   * Passes on each entry that leads to one of these pods. A dump that has an entry of another pod
   * than the requested one was not filtered, and therefore serves all pods of its IP family.
   */
  private static void dump(Netlink kernel, Set<IpAddress> pods, Consumer<ByteBuffer> entries)
      throws IOException {
    Set<IpAddress> remaining = new HashSet<>(pods);
    while (!remaining.isEmpty()) {
      IpAddress requested = remaining.iterator().next();
      AtomicBoolean unfiltered = new AtomicBoolean();
      dump(
          kernel,
          entriesOf(requested),
          entry -> {
            IpAddress pod = address(attribute(entry, REPLY, TUPLE_IP, sourceType(entry)));
            if (!pod.equals(requested)) {
              unfiltered.set(true);
            }
            if (remaining.contains(pod)) {
              entries.accept(entry);
            }
          });
      remaining.removeIf(
          pod -> pod.equals(requested) || (unfiltered.get() && pod.family() == requested.family()));
    }
  }

  private static ByteBuffer wholeTable() {
    return Netlink.buffer(FAMILY_HEADER).putInt(0);
  }

  /**
   * Returns the body of a request for the entries whose replies come from a pod. Linux before 5.8
   * ignores the filter. An IPv6 request selects only the family, because many kernels invert their
   * comparison of IPv6 addresses.
   */
  private static ByteBuffer entriesOf(IpAddress pod) {
    ByteBuffer body = Netlink.buffer(MAX_REQUEST);
    body.put((byte) (pod.isIpv4() ? AF_INET : AF_INET6)).position(FAMILY_HEADER);
    if (pod.isIpv4()) {
      ByteBuffer source = nested(IPV4_SOURCE, ByteBuffer.wrap(pod.toBytes()));
      ByteBuffer flags = Netlink.buffer(Integer.BYTES).putInt(0, FILTER_BY_SOURCE);
      Netlink.putAttribute(body, REPLY | Netlink.NESTED, nested(TUPLE_IP | Netlink.NESTED, source));
      Netlink.putAttribute(body, FILTER | Netlink.NESTED, nested(FILTER_REPLY_FLAGS, flags));
    }
    return body;
  }

  /** Returns the value of a nested attribute that has one child. */
  private static ByteBuffer nested(int type, ByteBuffer value) {
    ByteBuffer out = Netlink.buffer(MAX_REQUEST);
    Netlink.putAttribute(out, type, value);
    return out.flip();
  }

  private static int sourceType(ByteBuffer entry) {
    return entry.get(0) == AF_INET ? IPV4_SOURCE : IPV6_SOURCE;
  }

  private static Flow flow(ByteBuffer entry) {
    int source = sourceType(entry);
    int destination = source + 1;
    int protocol =
        Byte.toUnsignedInt(attribute(entry, ORIGINAL, TUPLE_PROTOCOL, PROTOCOL_NUMBER).get());
    int status = attribute(entry, STATUS).getInt();
    return new Flow(
        protocol,
        address(attribute(entry, ORIGINAL, TUPLE_IP, source)),
        readPort(attribute(entry, ORIGINAL, TUPLE_PROTOCOL, SOURCE_PORT)),
        address(attribute(entry, ORIGINAL, TUPLE_IP, destination)),
        readPort(attribute(entry, ORIGINAL, TUPLE_PROTOCOL, DESTINATION_PORT)),
        address(attribute(entry, REPLY, TUPLE_IP, source)),
        readPort(attribute(entry, REPLY, TUPLE_PROTOCOL, SOURCE_PORT)),
        (status & SEEN_REPLY) != 0,
        (status & ASSURED) != 0,
        tcpState(entry, (status & SEEN_REPLY) != 0));
  }

  private static int readPort(ByteBuffer value) {
    return value.hasRemaining() ? value.getChar() : 0;
  }

  private static Flow.TcpState tcpState(ByteBuffer entry, boolean answered) {
    ByteBuffer state = attribute(entry, PROTOCOL_INFO, TCP_INFO, TCP_STATE);
    if (!state.hasRemaining() || state.get() != ESTABLISHED) {
      return Flow.TcpState.OTHER;
    }
    ByteBuffer timeout = attribute(entry, TIMEOUT);
    if (!timeout.hasRemaining()) {
      // The kernel has offloaded the flow, and does not see its packets.
      return Flow.TcpState.IDLE;
    }
    // An entry that a retransmission has created lacks the flag, although its client waits.
    return ConntrackSettings.current()
        .state(
            !answered || isUnacknowledged(entry, TCP_CLIENT_FLAGS),
            isUnacknowledged(entry, TCP_SERVER_FLAGS),
            timeout.getInt());
  }

  private static boolean isUnacknowledged(ByteBuffer entry, int side) {
    ByteBuffer flags = attribute(entry, PROTOCOL_INFO, TCP_INFO, side);
    return flags.hasRemaining() && (flags.get() & DATA_UNACKNOWLEDGED) != 0;
  }

  private static IpAddress address(ByteBuffer value) {
    return NfTables.address(
        value, value.remaining() == Integer.BYTES ? IpFamily.IPV4 : IpFamily.IPV6);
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
