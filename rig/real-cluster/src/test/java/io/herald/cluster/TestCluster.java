package io.herald.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import io.herald.lab.router.BgpRouter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A real cluster with Herald installed as the manual describes, and the operations that tests
 * perform on it.
 */
public final class TestCluster implements AutoCloseable {
  /** The system property that names another image archive to test. */
  private static final String OTHER_IMAGE = "herald.image";

  /** The image under test, which by default is the one that users get. */
  public static final Path IMAGE =
      Checkout.file(System.getProperty(OTHER_IMAGE, "image/target/herald-image.tar"));

  static final Path FRR_IMAGE = Checkout.file("image/target/herald-frr-image.tar");

  /** The manifests that install the image. */
  public static final String BASE = "target/manifests/base";

  static final Duration WAIT_TIMEOUT = Duration.ofSeconds(90);
  private static final String LIMIT = " --timeout=240s";

  /**
   * Requests get no answer until kube-proxy knows the Service, so a short timeout lets the next
   * attempt start soon.
   */
  private static final Duration PAGE_LIMIT = Duration.ofMillis(700);

  private static final String SERVICES = "/api/v1/namespaces/default/services";

  private final RealCluster cluster;
  private final ClusterApi api;
  private final Map<Integer, BgpRouter> routers = new TreeMap<>();
  private Map<String, String> installed = Map.of();

  private TestCluster(RealCluster cluster) {
    this.cluster = cluster;
    this.api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()));
  }

  public static TestCluster start(int nodes) {
    return start(new ClusterOptions(nodes, ProxyMode.iptables, List.of(), ""));
  }

  static TestCluster start(ClusterOptions options) {
    return new TestCluster(RealCluster.start(options.withImages(List.of(IMAGE))));
  }

  /** Starts a cluster whose nodes have to pull Herald's image. */
  static TestCluster startWithoutImage(int nodes) {
    return new TestCluster(
        RealCluster.start(new ClusterOptions(nodes, ProxyMode.iptables, List.of(), "")));
  }

  public RealCluster cluster() {
    return cluster;
  }

  public ClusterApi api() {
    return api;
  }

  /** Removes the Services, workloads and pools of an earlier test. */
  void clean() {
    var remembered = new RememberedAddresses(this);
    remembered.release();
    api.list(SERVICES).stream()
        .map(service -> Json.text(service, "metadata", "name"))
        // Pods find the API server through this Service.
        .filter(name -> !name.equals("kubernetes"))
        .forEach(name -> api.delete(SERVICES + "/" + name));
    for (var kind : List.of("deployments", "daemonsets")) {
      api.delete("/apis/apps/v1/namespaces/default/" + kind);
    }
    for (var kind : List.of("ipaddresspools", "l2advertisements")) {
      api.delete("/apis/metallb.io/v1beta1/namespaces/herald-system/" + kind);
    }
    api.delete("/api/v1/namespaces/herald-system/configmaps/config");
    deletePods();
    remembered.forget();
  }

  /** Terminating pods would serve the next test's Service of the same name, and then exit. */
  private void deletePods() {
    poll(
        "the pods of the previous test to be gone",
        () -> {
          var pods = api.list("/api/v1/namespaces/default/pods");
          if (!pods.isEmpty()) {
            kubectl("-n default delete replicasets,pods --all --force --wait=false");
          }
          return Optional.of(pods).filter(List::isEmpty);
        });
  }

  /** Ensures that Herald runs as the manual installs it. */
  void installAnew() {
    if (installed.isEmpty() || !installed().equals(installed)) {
      applyManifests(BASE);
      kubectl(
          "-n herald-system delete daemonset herald-frr --ignore-not-found --cascade=foreground");
      // Any running speakers belong to another test, and replacing them node by node would only
      // take longer.
      deleteSpeakers();
      install();
    }
    awaitSpeakers();
  }

  /**
   * Returns the versions of Herald's objects, which show whether any was changed, removed or
   * replaced.
   */
  private Map<String, String> installed() {
    var objects = kubectl("get -k " + BASE + " --ignore-not-found -o json");
    var versions = new TreeMap<String, String>();
    // kubectl prints nothing if there are no objects.
    for (var object : Json.read(objects.isBlank() ? "{}" : objects).path("items")) {
      var metadata = object.path("metadata");
      // The generation is preferred, because status updates also change the resourceVersion.
      var version = metadata.has("generation") ? "generation" : "resourceVersion";
      versions.put(Json.text(metadata, "uid"), metadata.path(version).asText());
    }
    return versions;
  }

  /**
   * Follows "With kubectl" in docs/install.md, but without the node rules, and with a longer
   * timeout for the rollout.
   */
  void install() {
    new Manual("docs/install.md")
        .kubectl("With kubectl").stream()
            .map(
                command ->
                    command.startsWith("-n herald-system rollout") ? command + LIMIT : command)
            .forEach(
                command -> {
                  if (command.startsWith("apply -k target/manifests/")) {
                    applyManifests(BASE);
                  } else {
                    kubectl(command);
                  }
                });
    installed = installed();
  }

  /** Removes Herald as docs/upgrade.md describes, and waits until its pods are gone. */
  void uninstall() {
    new Manual("docs/upgrade.md").kubectl("Remove with kubectl").forEach(this::kubectl);
    poll(
        "the speakers' pods to end",
        () -> Optional.of(api.list("/api/v1/namespaces/herald-system/pods")).filter(List::isEmpty));
  }

  /**
   * Returns a BGP router on the LAN. It starts when it is first needed, and stays for later tests.
   */
  BgpRouter router(int number) {
    return routers.computeIfAbsent(
        number,
        key -> {
          var host = cluster.lan().plug("router-" + number, cluster.addresses().bgpRouter(number));
          return BgpRouter.frr(host, cluster.folder().resolve(host.name()));
        });
  }

  /** Waits until every node is one of a router's next hops for a prefix. */
  void awaitRoutes(BgpRouter router, String prefix) {
    var nodes = cluster.nodes().stream().map(node -> node.host().addresses().ipv4()).toList();
    router.awaitNextHops(
        "every node to be a next hop of " + prefix,
        prefix,
        Set.copyOf(nodes)::equals,
        WAIT_TIMEOUT);
  }

  /** Applies a folder of this version's manifests, so that the speakers run {@link #IMAGE}. */
  public void applyManifests(String folder) {
    if (System.getProperty(OTHER_IMAGE) == null) {
      kubectl("apply -k " + folder);
    } else {
      apply(kubectl("kustomize " + folder).replaceAll("image: herald:\\S+", "image: " + image()));
    }
  }

  public String image() {
    return ImageArchive.name(cluster, IMAGE);
  }

  /** Runs kubectl, which must succeed; words are separated by spaces. */
  public String kubectl(String command) {
    return cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }

  void apply(String yaml) {
    cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
  }

  /** A pool of the LAN's addresses, as a MetalLB user writes it. */
  public void pool(String... ranges) {
    apply(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: herald-system}
        spec: {addresses: [%s]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: herald-system}
        """
            .formatted(String.join(", ", ranges)));
  }

  /**
   * Creates web servers that respond with their pod's name, and a Service of the same name in front
   * of them.
   */
  void web(String name, int replicas, String... spec) {
    apply(
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s}
        spec:
          replicas: %2$d
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              terminationGracePeriodSeconds: 1
              topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
                labelSelector: {matchLabels: {app: %1$s}}
              containers:
              - name: web
                image: nginx:1.28
                # Without a share it starves as soon as the machine is full, and so do its clients.
                resources: {requests: {cpu: 300m}}
                readinessProbe:
                  httpGet: {path: /, port: 80}
                  periodSeconds: 1
                  failureThreshold: 1
        """
            .formatted(name, replicas));
    service(name, name, spec);
    kubectl("rollout status deployment/" + name + " --timeout=120s");
  }

  /** A Service of type LoadBalancer on port 80. */
  void service(String name, String app, String... spec) {
    apply(balanced(name, app, spec));
  }

  /** Returns the manifest of a Service of type LoadBalancer. */
  static String balanced(String name, String app, String... spec) {
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: %s}
        spec:
          type: LoadBalancer
          selector: {app: %s}
          ports: [{port: 80}]
        """
            .formatted(name, app)
        + Stream.of(spec).map(line -> "  " + line + "\n").reduce("", String::concat);
  }

  /** Returns the addresses in a Service's status. */
  public List<String> addresses(String service) {
    return api.get(SERVICES + "/" + service).map(TestCluster::addresses).orElse(List.of());
  }

  public static List<String> addresses(ObjectNode service) {
    return Json.at(service, "status", "loadBalancer", "ingress").findValuesAsText("ip");
  }

  String awaitAddress(String service) {
    return awaitAddresses(service, 1).get(0);
  }

  List<String> awaitAddresses(String service, int number) {
    return poll(
        number + " addresses of " + service,
        () -> Optional.of(addresses(service)).filter(all -> all.size() == number));
  }

  /** Waits until the client gets a page from an address, and returns its content. */
  String awaitPage(String address) {
    return awaitPage(address, 80);
  }

  String awaitPage(String address, int port) {
    return poll("a page from " + address, () -> page(address, port));
  }

  /** Returns the page that the client gets, if any. */
  Optional<String> page(String address, int port) {
    var url = "http://" + Addresses.inUrl(address) + ":" + port;
    return Optional.of(Pages.get(cluster.clientHost().namespace(), url, PAGE_LIMIT))
        .filter(text -> !text.isBlank())
        .map(String::strip);
  }

  /** Waits until one node answers for an address. */
  Node awaitAnnouncer(String address) {
    return cluster.answerers().await(address, WAIT_TIMEOUT);
  }

  /** Waits until every speaker can take over the address, so that any node may fail. */
  void awaitStandbys(String address) {
    new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), WAIT_TIMEOUT)
        .awaitStandbys(address);
  }

  /** Moves an address to a node, and waits until the others can take it over again. */
  void announceFrom(Node node, String address) {
    if (awaitAnnouncer(address) != node) {
      var exclude = "node.kubernetes.io/exclude-from-external-load-balancers";
      kubectl("label nodes -l kubernetes.io/hostname!=" + node + " " + exclude + "=");
      try {
        poll(address + " on " + node, () -> cluster.answerers().of(address).filter(node::equals));
      } finally {
        kubectl("label nodes --all " + exclude + "-");
      }
    }
    awaitStandbys(address);
  }

  /** The node whose speaker holds the allocator's Lease. */
  Node allocator() {
    var lease = "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-allocator";
    return cluster.node(
        poll(
            "a holder of the Lease",
            () ->
                api.get(lease)
                    .map(object -> Json.text(object, "spec", "holderIdentity"))
                    .filter(holder -> !holder.isEmpty())));
  }

  /**
   * Whether a Service's address is announced and serves a page now. A page alone proves too little,
   * because the client may remember the MAC address of an earlier announcer.
   */
  boolean answers(String service) {
    return addresses(service).stream()
        .filter(address -> cluster.answerers().of(address).isPresent())
        .anyMatch(address -> page(address, 80).isPresent());
  }

  /** The speakers' requests so far, from the API server's audit log. */
  List<ObjectNode> speakersRequests() {
    var speaker = "system:serviceaccount:herald-system:speaker";
    try (var lines = Files.lines(cluster.controlPlane().auditLog())) {
      return lines
          // The last line may still be incomplete.
          .filter(line -> line.endsWith("}") && line.contains(speaker))
          .map(Json::read)
          .filter(request -> Json.text(request, "user", "username").equals(speaker))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Installs the overlay {@code spread} and allows virtual MAC addresses in the pool {@code lan},
   * unless the previous test has left it that way.
   */
  void useSpreadOverlay() {
    if (!kubectl("apply -k rig/real-cluster/src/test/resources/spread")
        .contains("daemonset.apps/speaker unchanged")) {
      deleteSpeakers();
    }
  }

  /** Waits until every speaker is ready. */
  public void awaitSpeakers() {
    kubectl("-n herald-system rollout status daemonset/speaker --timeout=300s");
  }

  /** Restarts all speakers at once, for tests that do not check the update itself. */
  void replaceSpeakers() {
    deleteSpeakers();
    awaitSpeakers();
  }

  /** Waits until the pods are removed, because the DaemonSet counts them as ready until then. */
  void deleteSpeakers() {
    kubectl(
        "-n herald-system delete pods -l app.kubernetes.io/name=herald"
            + " --field-selector=status.phase=Running"
            + LIMIT);
  }

  /** Returns the reasons of the events about an object, in order. */
  List<String> events(String namespace, String object) {
    return api.list("/api/v1/namespaces/" + namespace + "/events").stream()
        .filter(event -> Json.text(event, "involvedObject", "name").equals(object))
        .map(event -> Json.text(event, "reason"))
        .toList();
  }

  /** Events are written after the changes that they report. */
  void awaitEvents(String service, String... reasons) {
    poll(
        "the events " + List.of(reasons) + " of " + service,
        () ->
            Optional.of(events("default", service))
                .filter(seen -> seen.containsAll(List.of(reasons))));
  }

  static <T> T poll(String what, java.util.function.Supplier<Optional<T>> question) {
    return Lab.poll(what, WAIT_TIMEOUT, question);
  }

  @Override
  public void close() {
    api.close();
    cluster.close();
  }
}
