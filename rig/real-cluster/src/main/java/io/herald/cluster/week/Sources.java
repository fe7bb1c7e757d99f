package io.herald.cluster.week;

import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The source addresses of the clients and their twins, which the client host has while this is
 * open.
 *
 * <p>Sessions have their own addresses, because Cilium rewrites a client's affinity with each
 * packet of its older connections. Twins choose among several, because Cilium keeps the affinity of
 * a node port apart from that of the Service's address.
 */
final class Sources implements AutoCloseable {
  /** The number of addresses in each IP family, for sessions and for other clients. */
  static final int EACH = 12;

  private final Host host;

  Sources(Host host) {
    this.host = host;
    // The IPv6 addresses are deprecated, so that Linux does not choose them for other sockets.
    host.namespace().ip(commands("add", " nodad preferred_lft 0"));
  }

  /** Returns one of {@link #EACH} addresses, in the IP family of the port. */
  static InetAddress of(ServicePort port, Kind kind, int index) {
    int number = kind == Kind.SESSION ? EACH + index : index;
    return Addresses.parse(Addresses.isIpv6(port.address()) ? ipv6(number) : ipv4(number));
  }

  private static String ipv4(int number) {
    return "192.168.2." + (1 + number);
  }

  private static String ipv6(int number) {
    return "fd00:192:168:1::2:" + (1 + number);
  }

  private static List<String> commands(String verb, String ipv6Options) {
    return IntStream.range(0, 2 * EACH)
        .boxed()
        .flatMap(i -> Stream.of(ipv4(i) + "/32 dev eth0", ipv6(i) + "/128 dev eth0" + ipv6Options))
        .map(address -> "address " + verb + " " + address)
        .toList();
  }

  @Override
  public void close() {
    host.namespace().ip(commands("del", ""));
  }
}
