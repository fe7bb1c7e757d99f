package io.herald.cluster.spread;

import io.herald.cluster.RealCluster;
import io.herald.datapath.local.script.GatewayRules;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Host;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.net.DatagramSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * Turns the cluster's LAN into a DMZ. Each node gets another interface with the default route, and
 * a stateful firewall that checks source addresses joins both networks to a client outside.
 */
public final class SecondNetwork implements AutoCloseable {

  /** The nodes' interface with the default route. */
  public static final String UPLINK = "eth1";

  /** The firewall's addresses on the LAN. */
  public static final String GATEWAYS = "192.168.0.8, fd00:192:168:1::8";

  static final String OUTSIDE4 = "10.40.0.2";
  static final String OUTSIDE6 = "fd00:10:40::2";

  private static final String POOL =
      "/apis/metallb.io/v1beta1/namespaces/herald-system/ipaddresspools/lan";

  private static final String FILTER =
      """
      table inet firewall {
        chain forward {
          type filter hook forward priority 0; policy drop;
          fib saddr . iif oif missing drop
          ct state established,related accept
          iifname outside ct state new accept
        }
      }
      """;

  /** So many requests are unlikely to miss one of three nodes. */
  private static final int REQUESTS = 15;

  private static final int TIMEOUT_MILLIS = 1500;
  private static final int DOWNLOAD_BYTES = 200_000;

  private final Workload workload;
  private final RealCluster cluster;
  private final Host firewall;
  private final Host outside;

  /** Builds the networks, which last until {@link #close}. */
  public SecondNetwork(Workload workload) {
    this.workload = workload;
    cluster = workload.cluster();
    firewall = cluster.lan().plug("firewall", cluster.addresses().bgpRouter(3));
    outside = cluster.lan().plug("outside", cluster.addresses().bgpRouter(4));
    outside.namespace().ip("link del eth0");
    var router = firewall.namespace();
    router.sysctl(
        "ipv4/ip_forward",
        "1",
        "ipv6/conf/all/forwarding",
        "1",
        "ipv4/conf/eth0/arp_notify",
        "1",
        "ipv6/conf/eth0/ndisc_notify",
        "1");
    router.ip(
        "link add uplink address 02:00:00:30:00:01 up type bridge",
        "addr add 10.30.0.1/24 dev uplink",
        "addr add fd00:10:30::1/64 dev uplink",
        "link add outside up type veth peer name eth0 netns " + outside.namespace().name(),
        "addr add 10.40.0.1/24 dev outside",
        "addr add fd00:10:40::1/64 dev outside");
    router.runWithInput(FILTER, "nft", "-f", "-").orThrow("loading the firewall's rules");
    outside
        .namespace()
        .ip(
            "link set eth0 up",
            "addr add " + OUTSIDE4 + "/24 dev eth0",
            "addr add " + OUTSIDE6 + "/64 dev eth0",
            "route add default via 10.40.0.1",
            "route add default via fd00:10:40::1");
    cluster.nodes().forEach(this::connect);
  }

  private void connect(Node node) {
    int host = 10 + node.number();
    firewall
        .namespace()
        .ip(
            "link add %s master uplink up type veth peer name %s netns %s"
                .formatted(node, UPLINK, node.namespace().name()));
    node.namespace()
        .ip(
            "link set " + UPLINK + " up",
            "addr add 10.30.0." + host + "/24 dev " + UPLINK,
            "addr add fd00:10:30::" + host + "/64 dev " + UPLINK,
            "route replace default via 10.30.0.1",
            "route replace default via fd00:10:30::1");
    filterStrictly(node, false);
  }

  /** Sets the reverse path filter of the node's LAN interface to strict or loose. */
  public static void filterStrictly(Node node, boolean strict) {
    node.namespace().sysctl("ipv4/conf/eth0/rp_filter", strict ? "1" : "2");
  }

  /** Returns the client behind the firewall. */
  public Host outside() {
    return outside;
  }

  /** Returns the firewall's namespace, in which each node's port has the node's name. */
  public Namespace firewall() {
    return firewall.namespace();
  }

  /** Sets the pool's annotation, or removes it if the value is empty. */
  public void annotate(String gateways) {
    var value = gateways.isEmpty() ? "null" : '"' + gateways + '"';
    workload
        .api()
        .patch(POOL, Json.read("metadata: {annotations: {herald.io/gateway: " + value + "}}"));
  }

  /** Returns the node's rules for gateways, which are empty if it has no such table. */
  public static String rules(Node node) {
    var table = node.namespace().run("nft", "list table " + GatewayRules.TABLE);
    return table.succeeded() ? table.output() : "";
  }

  /**
   * Waits until every running node has rules for both gateways, and every target answers outside.
   */
  public void awaitServing() {
    Lab.poll(
        "rules for both gateways",
        Workload.TIMEOUT,
        () ->
            Optional.of(cluster.nodes())
                .filter(
                    nodes ->
                        nodes.stream()
                            .filter(Node::runs)
                            .map(SecondNetwork::rules)
                            .allMatch(
                                rules -> rules.contains("fwd ip ") && rules.contains("fwd ip6 "))));
    Lab.poll(
        "answers behind the firewall",
        Workload.TIMEOUT,
        () -> Optional.of(ask(outside)).filter(seen -> seen.unanswered().isEmpty()));
  }

  /** The kinds of request that were always answered, and those of which one was not. */
  public record Outcome(List<String> answered, List<String> unanswered) {}

  /** Sends each target short connections, UDP queries and a request for a download. */
  public Outcome ask(Host client) {
    var namespace = client.namespace();
    var requests = new LinkedHashMap<String, Callable<Boolean>>();
    for (var target : Target.ON_LAN) {
      requests.put(
          "TCP to " + target,
          () ->
              Sockets.greetings(Sockets.ANY, target, REQUESTS, TIMEOUT_MILLIS).size() == REQUESTS);
      requests.put(
          "UDP to " + target, () -> IntStream.range(0, REQUESTS).allMatch(unused -> query(target)));
      requests.put("download from " + target, () -> download(target));
    }
    var results = Threads.forEach(requests.keySet(), name -> namespace.call(requests.get(name)));
    return new Outcome(
        requests.keySet().stream().filter(results::get).toList(),
        requests.keySet().stream().filter(name -> !results.get(name)).toList());
  }

  private static boolean query(Target target) {
    try (var socket = new DatagramSocket()) {
      socket.connect(target.port(Target.ECHO_PORT));
      return Sockets.query(socket, 100).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean download(Target target) {
    try (var socket =
        Sockets.connect(Sockets.ANY, target.port(Target.DOWNLOAD_PORT), Sockets.TIMEOUT_MILLIS)) {
      return socket.getInputStream().readNBytes(DOWNLOAD_BYTES).length == DOWNLOAD_BYTES;
    } catch (IOException e) {
      return false;
    }
  }

  /** Cuts the node's power and both of its links, and returns the {@link System#nanoTime()}. */
  public long powerOff(Node node) {
    firewall.namespace().ip("link del " + node);
    return node.powerOff();
  }

  /** Starts a node with both of its links. */
  public void powerOn(Node node) {
    node.powerOn();
    connect(node);
  }

  /** Returns the nodes to a single network. */
  @Override
  public void close() {
    annotate("");
    var router = cluster.lan().router();
    for (var node : cluster.nodes()) {
      if (node.host().powered()) {
        node.namespace()
            .ip(
                "link del " + UPLINK,
                "route replace default via " + router.ipv4(),
                "route replace default via " + router.ipv6());
        filterStrictly(node, true);
      } else {
        node.powerOn();
      }
    }
    cluster.lan().remove(firewall);
    cluster.lan().remove(outside);
  }
}
