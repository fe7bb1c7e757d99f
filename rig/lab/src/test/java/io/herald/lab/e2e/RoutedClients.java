package io.herald.lab.e2e;

import io.herald.lab.Lab;
import io.herald.lab.bench.Workload;
import io.herald.lab.kubeproxy.Protocol;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.Namespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Clients of a {@link Workload}'s pods, which the nodes reach only by their default route. */
final class RoutedClients {
  private static final int COUNT = 40;
  private static final int TIMEOUT_MILLIS = 500;
  private static final Pattern POD = Pattern.compile("web-(\\S+)");

  private final Namespace client;

  RoutedClients(Lab lab) {
    client = lab.clientHost().namespace();
    client.sysctl("ipv6/ip_nonlocal_bind", "1", "ipv4/conf/all/arp_announce", "2");
    client.ip("route add local 10.77.0.0/24 dev lo", "route add local fd00:77::/64 dev lo");
    Namespace router = lab.lan().namespace();
    router.sysctl("ipv4/ip_forward", "1", "ipv6/conf/all/forwarding", "1");
    HostAddresses via = lab.clientHost().addresses();
    router.ip(
        "route add 10.77.0.0/24 via " + via.ipv4(), "route add fd00:77::/64 via " + via.ipv6());
  }

  /**
   * Sends one request from each client, and returns the nodes whose pods answer and the first
   * error.
   */
  Set<String> servers(String address, Protocol protocol) {
    return servers(address, protocol, COUNT);
  }

  /** Works like {@link #servers(String, Protocol)}, but fewer clients share the requests. */
  Set<String> servers(String address, Protocol protocol, int clients) {
    return client.call(
        () -> {
          Set<String> servers = new TreeSet<>();
          try {
            for (int i = 1; i <= COUNT; i++) {
              var source = source(address, 1 + i % clients);
              Matcher pod =
                  POD.matcher(
                      protocol == Protocol.TCP ? get(source, address) : query(source, address));
              servers.add(pod.find() ? pod.group(1) : "an empty answer");
            }
          } catch (IOException e) {
            servers.add(e.toString());
          }
          return servers;
        });
  }

  private static String get(InetSocketAddress source, String address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.bind(source);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(address, Workload.TCP_PORT), TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  /** Opens UDP flows that keep their source ports, from a few clients. */
  List<DatagramSocket> flows(String address) {
    return client.call(
        () -> {
          List<DatagramSocket> flows = new ArrayList<>();
          for (int i = 0; i < COUNT; i++) {
            flows.add(flow(source(address, 1 + i % 2), address));
          }
          return flows;
        });
  }

  /** Returns the nodes whose pods answer on these flows, and the first error. */
  static Set<String> servers(List<DatagramSocket> flows) {
    Set<String> servers = new TreeSet<>();
    try {
      for (DatagramSocket flow : flows) {
        POD.matcher(query(flow)).results().forEach(pod -> servers.add(pod.group(1)));
      }
    } catch (IOException e) {
      servers.add(e.toString());
    }
    return servers;
  }

  private static InetSocketAddress source(String address, int number) {
    return new InetSocketAddress(
        (Addresses.isIpv6(address) ? "fd00:77::" : "10.77.0.") + number, 0);
  }

  private static DatagramSocket flow(InetSocketAddress source, String address) throws IOException {
    DatagramSocket socket = new DatagramSocket(source);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress(address, Workload.UDP_PORT));
    return socket;
  }

  private static String query(InetSocketAddress source, String address) throws IOException {
    try (DatagramSocket socket = flow(source, address)) {
      return query(socket);
    }
  }

  private static String query(DatagramSocket socket) throws IOException {
    socket.send(new DatagramPacket(new byte[1], 1));
    DatagramPacket reply = new DatagramPacket(new byte[100], 100);
    socket.receive(reply);
    return new String(reply.getData(), 0, reply.getLength(), StandardCharsets.US_ASCII);
  }
}
