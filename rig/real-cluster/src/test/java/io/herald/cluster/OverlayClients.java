package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Namespace;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The clients of {@link OverlayIT}: four addresses on the LAN, every node, and a pod on every node.
 * Closing it undoes its changes to the network.
 */
final class OverlayClients implements AutoCloseable {
  private static final String PODS =
      """
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: client}
      spec:
        selector: {matchLabels: {app: client}}
        template:
          metadata: {labels: {app: client}}
          spec:
            terminationGracePeriodSeconds: 0
            containers:
            - name: client
              image: localhost/box:1
              args: [-c, 'ln -s usr/lib usr/lib64 / && exec sleep 3600']
              volumeMounts: [{name: usr, mountPath: /usr, readOnly: true}]
              resources: {requests: {cpu: 100m}}
            volumes: [{name: usr, hostPath: {path: /usr}}]
      """;

  enum Place {
    LAN,
    NODE,
    POD
  }

  /** A request of the script {@code requests.pl}. */
  record Request(String protocol, String address, int port) {}

  /**
   * One source of requests.
   *
   * @param node its node; empty on the LAN
   * @param addresses its own addresses; empty if the kernel chooses them
   * @param inRanges whether {@link GeneratedService.SourceRanges#SOME} admits it
   * @param shell runs a command in its network namespace
   */
  record Origin(
      Place place,
      String node,
      List<String> addresses,
      boolean inRanges,
      Function<String[], ProgramResult> shell) {
    @Override
    public String toString() {
      return place + " " + (place == Place.LAN ? addresses.get(0) : node);
    }
  }

  private final TestCluster herald;
  private final Namespace lan;
  private final String script;
  private final List<Origin> origins = new ArrayList<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();

  OverlayClients(TestCluster herald) throws IOException {
    this.herald = herald;
    lan = herald.cluster().clientHost().namespace();
    script =
        Files.readString(
            Checkout.file("rig/real-cluster/src/test/resources/io/herald/cluster/requests.pl"));
  }

  /** Creates the clients, and waits until their pods run. */
  List<Origin> start() {
    herald.apply(PODS);
    for (int network : List.of(32, 33)) {
      for (int host : List.of(1, 2)) {
        addLanClient(
            "192.168.%d.%d".formatted(network, host),
            "fd00:192:168:1::%d:%d".formatted(network, host),
            network == 32);
      }
    }
    for (var node : herald.cluster().nodes()) {
      // The kernel would suppress most of kube-proxy's rejections, which are ICMP errors.
      set(node.namespace(), "ipv4/icmp_ratemask", "0");
      set(node.namespace(), "ipv6/icmp/ratemask", "127");
      origins.add(new Origin(Place.NODE, node.name(), List.of(), false, node.namespace()::run));
    }
    herald.kubectl("rollout status daemonset/client --timeout=120s");
    for (var pod : herald.api().list("/api/v1/namespaces/default/pods")) {
      if (Json.text(pod, "metadata", "labels", "app").equals("client")) {
        var exec = List.of("exec", Json.text(pod, "metadata", "name"), "--");
        origins.add(
            new Origin(
                Place.POD,
                Json.text(pod, "spec", "nodeName"),
                Json.at(pod, "status", "podIPs").findValuesAsText("ip"),
                true,
                command -> herald.cluster().kubectl(concat(exec.stream(), Stream.of(command)))));
      }
    }
    return List.copyOf(origins);
  }

  private void addLanClient(String ipv4, String ipv6, boolean inRanges) {
    lan.ip(
        "address add " + ipv4 + "/32 dev eth0",
        "address add " + ipv6 + "/128 dev eth0 nodad preferred_lft 0");
    undo.push(
        () ->
            lan.ip(
                "address delete " + ipv4 + "/32 dev eth0",
                "address delete " + ipv6 + "/128 dev eth0"));
    origins.add(new Origin(Place.LAN, "", List.of(ipv4, ipv6), inRanges, lan::run));
  }

  private void set(Namespace namespace, String key, String value) {
    String before = namespace.run("cat", Path.of("/proc/sys/net", key).toString()).orThrow(key);
    namespace.sysctl(key, value);
    undo.push(() -> namespace.sysctl(key, before));
  }

  /** Makes the LAN's clients remember a node for an address that is no longer announced. */
  void remember(String address, String node) {
    var mac = herald.cluster().node(node).host().addresses().mac();
    lan.ip("neigh replace %s lladdr %s dev eth0 nud permanent".formatted(address, mac));
    undo.push(() -> lan.ip("neigh delete " + address + " dev eth0"));
  }

  /** Sends the requests at about the same time, and returns the script's line for each. */
  List<String> send(Origin origin, List<Request> requests) {
    var arguments =
        requests.stream()
            .map(
                request ->
                    "%s,%s,%s,%d"
                        .formatted(
                            request.protocol(),
                            source(origin, request.address()),
                            request.address(),
                            request.port()));
    var lines =
        origin
            .shell()
            .apply(concat(Stream.of("/usr/bin/perl", "-e", script), arguments))
            .orThrow("the requests of " + origin)
            .lines()
            .toList();
    assertThat(lines).as("the output of %s", origin).hasSameSizeAs(requests);
    return lines;
  }

  private static String source(Origin origin, String destination) {
    return origin.addresses().stream()
        .filter(address -> Addresses.isIpv6(address) == Addresses.isIpv6(destination))
        .findAny()
        .orElse("");
  }

  private static String[] concat(Stream<String> first, Stream<String> second) {
    return Stream.concat(first, second).toArray(String[]::new);
  }

  @Override
  public void close() {
    undo.forEach(Runnable::run);
  }
}
