package io.herald.lab.spread;

import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.Namespace;
import io.herald.lab.network.Namespaces;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.TcpSegment;
import io.herald.runtime.threads.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Nodes behind a router, and a client on its other side. Each node translates the Service's
 * addresses to its own server, as kube-proxy does, and the server answers with the node's name.
 */
final class SpreadNetwork implements AutoCloseable {
  static final List<String> NODES = List.of("a", "b", "c");
  static final int DOWNLOAD = 300_000;
  private static final int TIMEOUT_MILLIS = 10_000;

  /** Sends each line of its input as a frame on the interface that its argument names. */
  private static final String SEND_FRAMES =
      """
      socket(my $raw, 17, 3, 0) or die $!;
      my $link = pack 'S n i x12', 17, 0, `cat /sys/class/net/$ARGV[0]/ifindex`;
      send($raw, pack('H*', $_), 0, $link) or die $! for map { split } <STDIN>;
      """;

  /** The netlink messages of nft 1.1.3 for a table "inet host" with an empty set of addresses. */
  private static final String NEWER_SET =
      """
      140000001000010000000000000000000000000a28000000000a010001000000000000000100000009000100686f7374\
      00000000080002000000000060000000090a010402000000000000000100000009000100686f7374000000000c000200\
      616c6c6f7765640008000300000000000800040000000007080005000000000408000a000000000114000d0000040200\
      000003080004040000000100140000001100010003000000000000000000000a""";

  private final LabDirectory directory = LabDirectory.create();
  private final Namespaces namespaces = new Namespaces(directory.prefix());
  private final Map<String, Namespace> nodes = new TreeMap<>();
  private final Queue<AutoCloseable> sockets = new ConcurrentLinkedQueue<>();
  private final Namespace router = namespaces.create("router");
  private final Namespace client = namespaces.create("client");

  SpreadNetwork() {
    for (Namespace each : List.of(router, client)) {
      each.sysctl(
          "ipv6/conf/default/accept_dad",
          "0",
          "ipv6/icmp/ratelimit",
          "0",
          "ipv4/icmp_ratemask",
          "0");
    }
    router.sysctl("ipv4/ip_forward", "1", "ipv6/conf/all/forwarding", "1");
    router.ip(
        "link add br0 type bridge mcast_snooping 0",
        "link set br0 up",
        "addr add 10.0.0.254/24 dev br0",
        "addr add fd00::fe/64 dev br0",
        "link add wan type veth peer name eth0 netns " + client.name(),
        "link set wan up",
        "addr add 10.1.0.254/24 dev wan",
        "addr add fd01::fe/64 dev wan");
    client.ip(
        "link set eth0 up",
        "addr add 10.1.0.1/24 dev eth0",
        "addr add fd01::1/64 dev eth0",
        "route add default via 10.1.0.254",
        "route add default via fd01::fe");
    NODES.forEach(this::addNode);
  }

  static IpAddress address(IpFamily family) {
    return IpAddress.parse(family == IpFamily.IPV4 ? "10.9.0.1" : "fd09::1");
  }

  static IpAddress nextHop(String node, IpFamily family) {
    return IpAddress.parse((family == IpFamily.IPV4 ? "10.0.0." : "fe80::") + number(node));
  }

  static MacAddress mac(String node) {
    return MacAddress.parse("02:00:00:00:00:%02d".formatted(number(node)));
  }

  private static int number(String node) {
    return node.charAt(0) - 'a' + 1;
  }

  List<String> names() {
    return List.copyOf(nodes.keySet());
  }

  void addNode(String name) {
    Namespace node = namespaces.create(name);
    nodes.put(name, node);
    int number = number(name);
    node.sysctl(
        "ipv6/conf/default/accept_dad",
        "0",
        "ipv4/ip_forward",
        "1",
        "ipv6/conf/all/forwarding",
        "1");
    router.ip(
        "link add port" + name + " type veth peer name eth0 netns " + node.name(),
        "link set port" + name + " master br0 up");
    node.ip(
        "link set lo up",
        "link set eth0 address " + mac(name) + " up",
        "addr add 10.0.0." + number + "/24 dev eth0",
        "addr add fd00::" + number + "/64 dev eth0",
        "addr add fe80::" + number + "/64 dev eth0",
        "route add default via 10.0.0.254",
        "route add default via fd00::fe");
    nft(
        name,
        """
        table inet proxy {
          chain services {
            type nat hook prerouting priority dstnat;
            ip daddr 10.9.0.1 th dport { 53, 80 } dnat to 10.0.0.%1$d
            ip6 daddr fd09::1 th dport { 53, 80 } dnat to fd00::%1$d
          }
        }
        """
            .formatted(number));
    ServerSocket server = keep(node.call(() -> new ServerSocket(80, 500)));
    repeat(
        () -> {
          Socket connection = keep(server.accept());
          repeat(() -> answer(name, connection));
        });
    DatagramSocket datagrams = keep(node.call(() -> new DatagramSocket(53)));
    repeat(
        () -> {
          DatagramPacket query = new DatagramPacket(new byte[9000], 9000);
          datagrams.receive(query);
          datagrams.send(
              new DatagramPacket(
                  name.getBytes(StandardCharsets.US_ASCII), 1, query.getSocketAddress()));
        });
  }

  /** Answers "d" with a download, "." with nothing, and any other byte with the node's name. */
  private static void answer(String name, Socket connection) throws IOException {
    int request = connection.getInputStream().read();
    if (request < 0) {
      throw new EOFException();
    } else if (request != '.') {
      connection
          .getOutputStream()
          .write(name.repeat(request == 'd' ? DOWNLOAD : 1).getBytes(StandardCharsets.US_ASCII));
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private static void repeat(Step step) {
    Threads.start(
        "spread-server",
        () -> {
          try {
            while (true) {
              step.run();
            }
          } catch (IOException closed) {
            // The socket was closed, which ends this thread.
          }
        });
  }

  private <T extends AutoCloseable> T keep(T socket) {
    sockets.add(socket);
    return socket;
  }

  /** Returns where a node keeps its eBPF program. A test that needs one must mount the parent. */
  Path programFolder(String node) {
    return directory.path().resolve("bpf").resolve(node);
  }

  Namespace node(String name) {
    return nodes.get(name);
  }

  String nft(String node, String script) {
    return node(node).runWithInput(script, "nft", "-f", "-").output();
  }

  /** Adds a set to the node in the format that nft on Debian 13 writes. */
  void addSetOfANewerNft(String name) {
    node(name)
        .run(
            "perl",
            "-e",
            "socket(my $s, 16, 3, 12) or die; syswrite($s, pack 'H*', shift) or die",
            NEWER_SET)
        .orThrow("perl");
  }

  /** Makes the router send the Service's traffic to this node. */
  void announce(String node) {
    router.ip(
        "route replace 10.9.0.1 via 10.0.0." + number(node),
        "route replace fd09::1 via fd00::" + number(node));
  }

  /** Lowers the MTU toward the client without telling the client. */
  void narrowPath() {
    router.ip(
        "route add 10.1.0.1/32 dev wan mtu lock 1280",
        "route add fd01::1/128 dev wan mtu lock 1280");
  }

  List<Socket> connect(IpFamily family, int count) {
    return connect(family, count, 0);
  }

  /** Opens connections from a port of the client, or from any if it is 0. */
  List<Socket> connect(IpFamily family, int count, int from) {
    return client.call(
        () -> {
          List<Socket> connections = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            Socket socket = keep(new Socket());
            socket.bind(new InetSocketAddress(from));
            socket.connect(
                new InetSocketAddress(address(family).toInetAddress(), 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            connections.add(socket);
          }
          return connections;
        });
  }

  /**
   * Sends single TCP segments from the client, and counts the frames in which they reach the nodes.
   *
   * @return the highest count for one segment
   */
  long framesPerSegment(IpFamily family, int port, int flags) {
    router
        .runWithInput(
            """
     flush ruleset
     table bridge frames {
       set ports { type inet_service; flags dynamic; }
       chain out { type filter hook postrouting priority 0; tcp dport %d add @ports { tcp sport counter }; }
     }
     """
                .formatted(port),
            "nft",
            "-f",
            "-")
        .orThrow("nft");
    send(IntStream.range(20_000, 20_100).mapToObj(from -> segment(family, "a", from, port, flags)));
    return Pattern.compile("packets (\\d+)")
        .matcher(router.run("nft", "list", "ruleset").output())
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .max()
        .orElseThrow();
  }

  /** Returns a segment from the client to a node, with the sequence numbers 1. */
  static TcpSegment segment(IpFamily family, String node, int from, int to, int flags) {
    IpAddress source = IpAddress.parse(family == IpFamily.IPV4 ? "10.1.0.1" : "fd01::1");
    return new TcpSegment(
        new Endpoint(mac("z"), source, from),
        new Endpoint(mac(node), address(family), to),
        1,
        1,
        flags,
        64);
  }

  /** Sends segments from the router. */
  void send(Stream<TcpSegment> segments) {
    send(router, "br0", segments);
  }

  static void send(Namespace from, String link, Stream<TcpSegment> segments) {
    String frames =
        segments
            .map(each -> HexFormat.of().formatHex(each.encode()))
            .collect(Collectors.joining("\n"));
    from.runWithInput(frames, "perl", "-e", SEND_FRAMES, link).orThrow("perl");
  }

  /** Returns the node that serves each connection, or the error that broke it. */
  static List<String> servers(List<Socket> connections) {
    return connections.stream().map(socket -> request(socket, "?", 1)).toList();
  }

  static String request(Socket socket, String request, int length) {
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(length), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      return e.toString();
    }
  }

  DatagramSocket flow(IpFamily family) throws IOException {
    DatagramSocket socket = keep(client.call(DatagramSocket::new));
    socket.connect(address(family).toInetAddress(), 53);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  /** Returns the node that answers a datagram of this size. */
  static String query(DatagramSocket flow, int size) throws IOException {
    flow.send(new DatagramPacket(new byte[size], size));
    DatagramPacket reply = new DatagramPacket(new byte[1], 1);
    flow.receive(reply);
    return new String(reply.getData(), StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
    namespaces.close();
    directory.close();
  }
}
