package io.herald.lab.bench.bgp;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.ProcessMemory;
import io.herald.lab.bench.Workload;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Changes something and waits until the router's kernel has the matching routes. Not thread-safe.
 */
final class BgpBench {
  /** The number of Services that fit into the pool in addition to a few others. */
  static final int MAX_SERVICES = 60_000;

  private static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";
  private static final int PORT = 8080;

  /** The pause that lets the effects of a change settle before the next one. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final RoutedLab routed;
  private final Lab lab;
  private final List<Node> nodes;
  private final Duration waitTimeout;

  BgpBench(RoutedLab routed, Duration waitTimeout) {
    this.routed = routed;
    this.lab = routed.lab();
    this.nodes = lab.nodes();
    this.waitTimeout = waitTimeout;
  }

  BgpPage run(int rounds, int services) {
    lab.kubectl(
            "apply",
            "-f",
            Checkout.file("manifests/samples/article/nginx-deployment.yaml").toString())
        .orThrow("kubectl apply");
    apply(service("first"));
    var address = lab.awaitAddress("default", "first", waitTimeout);
    await(address, nodes);
    var created = IntStream.range(0, rounds).mapToObj(this::create).toList();
    var labels = rounds(rounds, address, this::exclude, nodes.subList(0, 2));
    var advertisements = rounds(rounds, address, this::advertiseFromOthers, nodes.subList(0, 2));
    var endpoints = endpoints(rounds, address);
    double restartLost = restart(address);
    var powerOff = powerOff(address);
    return new BgpPage(
        created, labels, advertisements, endpoints, restartLost, powerOff, fill(services));
  }

  private void apply(String yaml) {
    lab.api().applyYaml(yaml);
  }

  private static String service(String name) {
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, namespace: default}
        spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: %d, targetPort: 80}]}
        """
        .formatted(name, PORT);
  }

  private long await(String address, List<Node> wanted) {
    return routed.awaitNextHops(routed.frr(), address, wanted, waitTimeout);
  }

  private static void pause() {
    Sleep.during(PAUSE);
  }

  private double create(int round) {
    var name = "round-" + round;
    long routes = routed.frr().routeChanges();
    long since = System.nanoTime();
    apply(service(name));
    // The Service has an address once the route changes. Polling for it would keep the API server
    // busy.
    routed.frr().awaitRouteChange(routes, waitTimeout);
    var address = lab.awaitAddress("default", name, waitTimeout);
    double millis = (await(address, nodes) - since) / 1e6;
    pause();
    return millis;
  }

  /** Makes a change that removes the last node from the route, and reverts it. */
  private List<Double> rounds(
      int rounds, String address, Consumer<Boolean> change, List<Node> left) {
    var millis = new ArrayList<Double>();
    for (int i = 0; i < rounds; i++) {
      for (boolean away : new boolean[] {true, false}) {
        long since = System.nanoTime();
        change.accept(away);
        millis.add((await(address, away ? left : nodes) - since) / 1e6);
        pause();
      }
    }
    return millis;
  }

  private void exclude(boolean away) {
    change(
        "v1",
        "Node",
        "",
        nodes.get(2).name(),
        node -> {
          var labels = (ObjectNode) Json.at(node, "metadata", "labels");
          if (away) {
            labels.put(EXCLUDED, "");
          } else {
            labels.remove(EXCLUDED);
          }
        });
  }

  private void advertiseFromOthers(boolean away) {
    var others = nodes.subList(0, 2).stream().map(Node::name).toList();
    change(
        "metallb.io/v1beta1",
        "BGPAdvertisement",
        "herald-system",
        "routed",
        advertisement -> {
          var spec = (ObjectNode) advertisement.path("spec");
          spec.remove("nodeSelectors");
          if (away) {
            var requirement =
                spec.putArray("nodeSelectors").addObject().putArray("matchExpressions").addObject();
            requirement.put("key", "kubernetes.io/hostname").put("operator", "In");
            others.forEach(requirement.withArray("values")::add);
          }
        });
  }

  private void policy(String policy) {
    change(
        "v1",
        "Service",
        "default",
        "first",
        service -> ((ObjectNode) service.path("spec")).put("externalTrafficPolicy", policy));
  }

  /** Updates an object like a client's read-modify-write, but without latency. */
  private void change(
      String version, String kind, String namespace, String name, Consumer<ObjectNode> change) {
    var object = lab.api().get(version, kind, namespace, name).orElseThrow();
    change.accept(object);
    lab.api().apply(object);
  }

  /** Removes and restores the pod on one of two nodes, with the Local traffic policy. */
  private List<Double> endpoints(int rounds, String address) {
    policy("Local");
    var serving = serving();
    await(address, serving);
    var millis = new ArrayList<Double>();
    for (int i = 0; i < rounds; i++) {
      scale(1);
      var left =
          Lab.poll("one pod", waitTimeout, () -> Optional.of(serving()).filter(n -> n.size() == 1));
      long since = System.nanoTime();
      millis.add((await(address, left) - since) / 1e6);
      scale(2);
      Lab.poll("two pods", waitTimeout, () -> Optional.of(serving()).filter(n -> n.size() == 2));
      await(address, serving());
      pause();
    }
    policy("Cluster");
    await(address, nodes);
    return millis;
  }

  private void scale(int replicas) {
    change(
        "apps/v1",
        "Deployment",
        "default",
        "nginx",
        deployment -> ((ObjectNode) deployment.path("spec")).put("replicas", replicas));
  }

  /** The nodes with a serving endpoint. */
  private List<Node> serving() {
    return new Workload(lab).servingNodes("first");
  }

  private double restart(String address) {
    var probe = lab.client().start(ProbeSpec.tcp(address, PORT));
    lab.speaker(nodes.get(1)).kill();
    lab.speaker(nodes.get(1)).start();
    new Expectations(lab, waitTimeout).awaitMembers(3);
    new Expectations(lab, waitTimeout).awaitReady();
    return probe.stop().lost();
  }

  private double powerOff(String address) {
    var victim = nodes.get(2);
    long off = lab.powerOff(victim);
    double millis = (await(address, nodes.subList(0, 2)) - off) / 1e6;
    lab.powerOn(victim);
    new Expectations(lab, waitTimeout).awaitMembers(3);
    await(address, nodes);
    return millis;
  }

  private BgpPage.Fill fill(int services) {
    apply(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: routed, namespace: herald-system}
        spec: {addresses: [10.99.0.1-10.99.0.254, "fd99::1-fd99::ffff", 10.100.0.0/16]}
        """);
    int before = routes();
    long since = System.nanoTime();
    for (int i = 0; i < services; i++) {
      apply(service("many-" + i));
    }
    double made = (System.nanoTime() - since) / 1e9;
    Lab.poll(
        services + " routes",
        waitTimeout.multipliedBy(5),
        () -> Optional.of(routes()).filter(count -> count >= before + services));
    double seconds = (System.nanoTime() - since) / 1e9;
    pause();
    return new BgpPage.Fill(
        services,
        made,
        seconds,
        ProcessMemory.of(lab.speaker(nodes.get(1)).pid()).privateMb(),
        frrMemory());
  }

  private int routes() {
    return (int)
        routed
            .frr()
            .host()
            .namespace()
            .run("ip", "route", "show", "proto", "bgp")
            .output()
            .lines()
            .filter(line -> line.startsWith("10."))
            .count();
  }

  private double frrMemory() {
    return nodes.get(1).namespace().processes().stream()
        .filter(process -> process.info().command().orElse("").startsWith("/usr/lib/frr/"))
        .mapToDouble(process -> ProcessMemory.of(process.pid()).privateMb())
        .sum();
  }
}
