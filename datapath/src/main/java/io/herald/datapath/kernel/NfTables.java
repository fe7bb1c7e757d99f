package io.herald.datapath.kernel;

import static io.herald.datapath.kernel.Netlink.attribute;

import io.herald.datapath.kernel.script.SetChange;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.net.TcpConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads and changes nftables state directly through netlink. It serves the queries that even an
 * idle speaker repeats all the time, and the changes that each new Service causes. Starting {@code
 * nft} for those would cost too much CPU time. A table is named with its family, as in "ip filter".
 * The numeric constants come from linux/netfilter/nf_tables.h.
 */
public final class NfTables {

  private static final Map<String, Integer> FAMILIES =
      Map.of("inet", 1, "ip", 2, "netdev", 5, "ip6", 10);
  private static final int GET_TABLE = 0xa01;
  private static final int ADD_ELEMENTS = 0xa0c;
  private static final int GET_ELEMENTS = 0xa0d;
  private static final int DELETE_ELEMENTS = 0xa0e;
  private static final int TABLE = 1;
  private static final int SET = 2;
  private static final int ELEMENTS = 3;
  private static final int ELEMENT = 1;
  private static final int KEY = 1;
  private static final int VALUE = 1;
  private static final int EXPIRATION = 5;
  private static final int FAMILY_HEADER = 4;
  private static final int MAX_REQUEST = 256;

  /** The size of an IPv6 address with the three attribute headers that make it a set element. */
  private static final int MAX_ELEMENT = 28;

  /** The most addresses in one transaction. A netlink attribute can hold no more than 64 KB. */
  private static final int MAX_CHANGES = 2000;

  private NfTables() {}

  /**
   * Returns true if the kernel has the given nftables table, and false if it does not or if the
   * query fails.
   */
  public static boolean exists(String table) {
    List<ByteBuffer> replies = new ArrayList<>();
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      kernel.request(GET_TABLE, Netlink.ACKNOWLEDGE, request(table), replies::add);
      return !replies.isEmpty();
    } catch (IOException e) {
      // Treat an error as "not confirmed". The caller then runs nft, whose output explains the
      // error.
      return false;
    }
  }

  /**
   * Changes sets of addresses in one transaction. Returns false, and changes nothing, if there are
   * more than {@link #MAX_CHANGES} addresses or if the kernel refuses, for example because a table
   * has been deleted.
   */
  static boolean change(List<SetChange> changes) {
    if (changes.stream().mapToInt(SetChange::size).sum() > MAX_CHANGES) {
      return false;
    }
    List<Netlink.Request> requests = new ArrayList<>();
    for (SetChange change : changes) {
      if (!change.deleted().isEmpty()) {
        requests.add(new Netlink.Request(DELETE_ELEMENTS, 0, elements(change, change.deleted())));
      }
      if (!change.added().isEmpty()) {
        requests.add(
            new Netlink.Request(ADD_ELEMENTS, Netlink.CREATE, elements(change, change.added())));
      }
    }
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      kernel.transact(requests);
      return true;
    } catch (IOException e) {
      // The caller then runs nft, whose output explains the error.
      return false;
    }
  }

  private static ByteBuffer elements(SetChange change, Set<IpAddress> addresses) {
    ByteBuffer list = Netlink.buffer(addresses.size() * MAX_ELEMENT);
    for (IpAddress address : addresses) {
      ByteBuffer value = wrap(VALUE, ByteBuffer.wrap(address.toBytes()));
      list.put(wrap(ELEMENT | Netlink.NESTED, wrap(KEY | Netlink.NESTED, value)));
    }
    ByteBuffer body =
        Netlink.buffer(MAX_REQUEST + list.position()).put(request(change.table()).flip());
    putText(body, SET, change.set());
    Netlink.putAttribute(body, ELEMENTS | Netlink.NESTED, list.flip());
    return body;
  }

  private static ByteBuffer wrap(int type, ByteBuffer value) {
    ByteBuffer attribute = Netlink.buffer(MAX_ELEMENT);
    Netlink.putAttribute(attribute, type, value);
    return attribute.flip();
  }

  /**
   * Returns the elements of an nftables set of MAC addresses, each with the time until it expires.
   * The result is empty if the set does not exist.
   */
  public static Map<MacAddress, Duration> expiringMacs(String table, String set)
      throws IOException {
    return expiring(
        table,
        set,
        key ->
            new MacAddress(
                ((long) key.getChar() << Integer.SIZE) | Integer.toUnsignedLong(key.getInt())));
  }

  /**
   * Returns the elements of an nftables set with timeouts, each with the time until it expires. The
   * result is empty if the set does not exist.
   *
   * @param decoder converts an element's bytes, and must not keep the buffer
   */
  public static <T> Map<T, Duration> expiring(
      String table, String set, Function<ByteBuffer, T> decoder) throws IOException {
    Map<T, Duration> found = new HashMap<>();
    ByteBuffer body = request(table);
    putText(body, SET, set);
    try (Netlink kernel = new Netlink(Netlink.NETFILTER)) {
      kernel.request(
          GET_ELEMENTS,
          Netlink.DUMP,
          body,
          reply -> {
            for (ByteBuffer element :
                Netlink.items(attribute(reply.position(FAMILY_HEADER), ELEMENTS))) {
              found.put(
                  decoder.apply(attribute(element, KEY, VALUE)),
                  Duration.ofMillis(attribute(element, EXPIRATION).getLong()));
            }
          });
    }
    return found;
  }

  /** Reads the next field of a set element as an IP address. */
  public static IpAddress address(ByteBuffer key, IpFamily family) {
    return family == IpFamily.IPV4
        ? new IpAddress(family, 0, Integer.toUnsignedLong(key.getInt()))
        : new IpAddress(family, key.getLong(), key.getLong());
  }

  /**
   * Reads the next four fields of a set element: the source's address and port, and then the
   * destination's.
   */
  public static TcpConnection connection(ByteBuffer key, IpFamily family) {
    return new TcpConnection(address(key, family), port(key), address(key, family), port(key));
  }

  /** Reads the next field of a set element as a port, which the kernel pads to four bytes. */
  public static int port(ByteBuffer key) {
    return key.getInt() >>> Short.SIZE;
  }

  /**
   * Reads the next field of a set element as an interface index, which is in the machine's byte
   * order.
   */
  public static int interfaceIndex(ByteBuffer key) {
    int index = key.getInt();
    return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? index : Integer.reverseBytes(index);
  }

  private static ByteBuffer request(String table) {
    String[] words = table.split(" ", 2);
    ByteBuffer body =
        Netlink.buffer(MAX_REQUEST).put(FAMILIES.get(words[0]).byteValue()).position(FAMILY_HEADER);
    putText(body, TABLE, words[1]);
    return body;
  }

  private static void putText(ByteBuffer body, int type, String text) {
    Netlink.putAttribute(body, type, StandardCharsets.US_ASCII.encode(text + "\0"));
  }
}
