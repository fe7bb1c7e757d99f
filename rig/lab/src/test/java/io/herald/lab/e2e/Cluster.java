package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import io.herald.model.testing.DefaultTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A lab that runs Herald, with the operations that all end-to-end tests share. */
final class Cluster implements AutoCloseable {
  /** The namespace of Herald's own objects. */
  static final String HERALD = "herald-system";

  /** The port of every Service here. */
  static final int PORT = 8080;

  /**
   * The timeout for waits whose duration is not under test. It allows for a slow, loaded machine.
   */
  static final Duration WAIT_TIMEOUT = DefaultTimeouts.TIMEOUT;

  /** How long the client queries an address in order to see every host that answers. */
  static final Duration GLANCE = Duration.ofMillis(300);

  /**
   * The pool of the introductory sample and additional pools, some of which assign addresses only
   * on request.
   */
  private static final String CONFIGURATION =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: config, namespace: herald-system}
      data:
        config: |
          address-pools:
          - name: default
            protocol: layer2
            addresses: [192.168.1.210-192.168.1.220]
          - name: default-v6
            protocol: layer2
            addresses: ["fd00:192:168:1::210-fd00:192:168:1::220"]
          - name: contested
            protocol: layer2
            auto-assign: false
            addresses: [192.168.1.230-192.168.1.231]
          - name: single
            protocol: layer2
            auto-assign: false
            addresses: [192.168.1.240/32]
      """;

  private static final Set<String> POOLS = Set.of("default", "default-v6", "contested", "single");

  private static final List<String> RESOURCES =
      List.of("IPAddressPool", "L2Advertisement", "BGPPeer", "BGPAdvertisement", "Community");

  private final Lab lab;
  private final Expectations expect;

  private Cluster(Lab lab) {
    this.lab = lab;
    this.expect = new Expectations(lab, WAIT_TIMEOUT);
  }

  /** Starts a lab and waits until its speakers are one cluster. */
  static Cluster start(int nodes) {
    return start(LabOptions.defaults().withNodes(nodes));
  }

  /** Starts a lab with the given options and waits until its speakers are one cluster. */
  static Cluster start(LabOptions options) {
    var cluster = new Cluster(Lab.start(options));
    try {
      cluster.apply(Checkout.file("manifests/samples/article/nginx-deployment.yaml"));
      cluster.fresh();
      return cluster;
    } catch (RuntimeException e) {
      // The lab is closed here, because its speakers would otherwise slow down all later tests.
      cluster.close();
      throw e;
    }
  }

  /**
   * Resets the cluster, so that every speaker runs, the usual pools exist, and there are no
   * Services.
   */
  void fresh() {
    for (var node : lab.nodes()) {
      if (!node.host().powered()) {
        lab.powerOn(node);
      }
      lab.speaker(node).start();
    }
    var given = new ArrayList<String>();
    for (var service : lab.api().list("v1", "Service", "default")) {
      var name = Json.text(service, "metadata", "name");
      if (!name.equals("kubernetes")) {
        given.addAll(ingress(name));
        lab.api().delete("v1", "Service", "default", name);
      }
    }
    // While these addresses are still announced, the next Service with the same name would appear
    // to be announced too.
    given.forEach(this::awaitSilence);
    for (var kind : RESOURCES) {
      for (var object : lab.api().list("metallb.io/v1beta1", kind, HERALD)) {
        var name = Json.text(object, "metadata", "name");
        lab.api().delete("metallb.io/v1beta1", kind, HERALD, name);
      }
    }
    configure(CONFIGURATION);
    // More speakers need longer to start, because they share the machine's cores.
    int nodes = lab.nodes().size();
    new Expectations(lab, WAIT_TIMEOUT.multipliedBy(Math.max(1, nodes / 2))).awaitMembers(nodes);
    expect.awaitReady();
    expect.awaitPools(POOLS);
  }

  Lab lab() {
    return lab;
  }

  Expectations expect() {
    return expect;
  }

  Client client() {
    return lab.client();
  }

  /**
   * Has the replies of pods leave their node with the TTL that they have in a real cluster. The
   * lab's pods are in their node's network namespace, and so are one hop closer.
   */
  void addHopToPods() {
    String rules =
        """
        add table inet pod-hop
        add chain inet pod-hop out { type filter hook output priority 0; }
        flush chain inet pod-hop out
        add rule inet pod-hop out ip saddr 10.244.0.0/16 ip ttl set 63
        add rule inet pod-hop out ip6 saddr fd00:10:244::/48 meta l4proto tcp ip6 hoplimit set 63
        """;
    lab.nodes().forEach(node -> node.namespace().run("nft", rules).orThrow("nft"));
  }

  /** Applies objects. */
  void configure(String yaml) {
    lab.api().applyYaml(yaml);
  }

  private void apply(Path file) {
    lab.kubectl("apply", "-f", file.toString()).orThrow("kubectl apply");
  }

  /**
   * A Service for the nginx pods.
   *
   * @param spec additional fields of its spec, such as {@code loadBalancerIP: 192.168.1.210}
   */
  static String service(String name, String... spec) {
    return annotated(name, "", spec);
  }

  /**
   * A Service for the nginx pods with annotations, such as {@code metallb.io/address-pool:
   * default}.
   */
  static String annotated(String name, String annotations, String... spec) {
    var fields = Arrays.stream(spec).map(field -> ", " + field).reduce("", String::concat);
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, namespace: default, annotations: {%s}}
        spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: %d, targetPort: 80}]%s}
        """
        .formatted(name, annotations, PORT, fields);
  }

  /** Waits until a Service has an address that one node answers for, and returns the address. */
  String serve(String service) {
    var address = lab.awaitAddress("default", service, WAIT_TIMEOUT);
    lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    return address;
  }

  /** Creates a Service, waits until one node answers for its address, and returns the address. */
  String serveNew(String service) {
    configure(service(service));
    return serve(service);
  }

  /** Waits until no host answers for an address. */
  void awaitSilence(String address) {
    Lab.poll(
        "nobody to answer for " + address,
        WAIT_TIMEOUT,
        () ->
            Optional.of(client().whoHas(address, GLANCE))
                .filter(report -> report.answerers() == 0));
  }

  /** Waits for an event and returns its message. */
  String eventMessage(String object, String reason) {
    return expect.awaitEvent("default", object, reason).path("message").asText();
  }

  /** The current addresses of a Service, or an empty list if it has none. */
  List<String> ingress(String service) {
    var object = lab.api().get("v1", "Service", "default", service).orElseThrow();
    return Json.at(object, "status", "loadBalancer", "ingress").findValuesAsText("ip");
  }

  String log(Node node) {
    return read(lab.speaker(node).log());
  }

  /** The process ids of all speakers, in the order of the nodes. */
  List<Long> pids() {
    return lab.nodes().stream().map(node -> lab.speaker(node).pid()).toList();
  }

  /** Asserts that exactly one node answers for the address during a short period. */
  Node assertOneAnswerer(String address) {
    var node = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    var report = client().whoHas(address, GLANCE.multipliedBy(3));
    assertThat(report.stretches()).as("who answers for %s", address).hasSizeGreaterThan(0);
    assertThat(report.answerers()).as("who answers for %s: %s", address, report).isEqualTo(1);
    return node;
  }

  /** Waits until exactly one node answers for the address during a short period. */
  Node awaitOneAnswerer(String address) {
    Lab.poll(
        "one answerer for " + address,
        WAIT_TIMEOUT,
        () ->
            Optional.of(client().whoHas(address, GLANCE.multipliedBy(3)))
                .filter(report -> report.answerers() == 1));
    return lab.awaitAnnouncer(address, WAIT_TIMEOUT);
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void keepLogs(String name) throws IOException {
    KeptLogs.copy(lab.folder(), Checkout.file("rig/lab/target/e2e-logs").resolve(name));
  }

  @Override
  public void close() {
    lab.close();
  }
}
