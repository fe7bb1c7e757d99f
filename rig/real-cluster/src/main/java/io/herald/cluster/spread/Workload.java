package io.herald.cluster.spread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A server on each node, behind the Services of {@link Target}. The spread ones need a Herald with
 * spreading.
 */
public record Workload(RealCluster cluster, ClusterApi api) {
  static final Duration TIMEOUT = Duration.ofMinutes(3);
  static final String ANNOTATION = "herald.io/spread";
  static final String SERVICES = "/api/v1/namespaces/default/services";

  /** This many connections miss one of three nodes about once in 60,000 samples. */
  private static final int SAMPLE = 30;

  private static final int SAMPLE_TIMEOUT_MILLIS = 700;

  /** Creates the pool, the pods and the Services of these targets. */
  public void create(List<Target> targets) {
    kubectl("wait --for=condition=Established crd --all");
    apply(withServer("workload.yaml"));
    createServices(targets);
  }

  /** Creates the pods and the Services, but none of Herald's resources. */
  public void createWithoutPool(List<Target> targets) {
    var manifest = withServer("workload.yaml");
    apply(manifest.substring(manifest.indexOf("apiVersion: apps/v1")));
    createServices(targets);
  }

  /** Reads a manifest from a resource, and fills in the program of the pods' server. */
  public static String withServer(String resource) {
    return resource(resource).replace("${SERVER}", server());
  }

  /** Returns the program of the pods' server as a YAML value. */
  public static String server() {
    return Json.write(TextNode.valueOf(resource("server.pl")));
  }

  public void createServices(List<Target> targets) {
    targets.stream()
        .filter(target -> !target.ipv6())
        .forEach(
            target -> {
              var service =
                  service(
                      target.service(),
                      target.policy(),
                      target.spread(),
                      List.of(target.address(), target.in(true).address()));
              var ports = Json.child(service, "spec").withArray("ports");
              for (int port : List.of(Target.ECHO_PORT, Target.UPLOAD_PORT, Target.DOWNLOAD_PORT)) {
                ports.addObject().put("name", "tcp-" + port).put("port", port);
              }
              ports
                  .addObject()
                  .put("name", "udp")
                  .put("port", Target.ECHO_PORT)
                  .put("protocol", "UDP");
              api.create(SERVICES, service);
            });
  }

  /** A Service with the web port only. */
  static ObjectNode service(String name, Policy policy, boolean spread, List<String> addresses) {
    var service =
        Json.read(
            """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, annotations: {metallb.io/loadBalancerIPs: "%s"}}
        spec:
          type: LoadBalancer
          externalTrafficPolicy: %s
          allocateLoadBalancerNodePorts: false
          ipFamilyPolicy: %s
          selector: {app: server}
          ports: [{name: web, port: %d}]
        """
                .formatted(
                    name,
                    String.join(",", addresses),
                    policy,
                    addresses.size() > 1 ? "RequireDualStack" : "SingleStack",
                    Target.WEB_PORT));
    var families = Json.child(service, "spec").putArray("ipFamilies");
    addresses.forEach(address -> families.add(Addresses.isIpv6(address) ? "IPv6" : "IPv4"));
    if (spread) {
      Json.child(service, "metadata", "annotations").put(ANNOTATION, "true");
    }
    return service;
  }

  /** Waits until speakers and pods are ready, and all nodes serve the spread targets. */
  public void awaitHealthy(List<Target> targets) {
    awaitSpeakers();
    awaitPods();
    awaitServing(targets, nodeNames());
  }

  /** Waits until each node has one pod, and replaces the pods if they are placed otherwise. */
  public void awaitPods() {
    kubectl("rollout status deployment/server --timeout=180s");
    if (!isEven(1)) {
      scale(0);
      scale(cluster.nodes().size());
    }
    Lab.poll("one pod on each node", TIMEOUT, () -> Optional.of(1).filter(this::isEven));
  }

  /** Waits until all speakers are ready members of one cluster. */
  public void awaitSpeakers() {
    speakers().awaitMembers(cluster.nodes().size());
    speakers().awaitReady();
  }

  /** Waits until the failure of any node can be tolerated. */
  public void awaitStandbys(List<Target> targets) {
    speakers().awaitStandbys(targets.stream().map(Target::address).toList());
  }

  /** Waits until the connections of ordinary addresses would survive any move. */
  public void awaitRings() {
    speakers().awaitRings(2);
  }

  private SpeakerExpectations speakers() {
    return new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), TIMEOUT);
  }

  /**
   * Waits until all targets answer, and new connections to the spread ones enter through exactly
   * these nodes.
   */
  public void awaitServing(List<Target> targets, Set<String> entries) {
    for (var target : targets) {
      if (target.spread()) {
        awaitCondition(target);
      }
      Lab.poll(
          target + " to answer" + (target.spread() ? " through " + entries : ""),
          TIMEOUT,
          () ->
              Optional.of(entries(target))
                  .filter(seen -> target.spread() ? seen.equals(entries) : !seen.isEmpty()));
    }
  }

  private void awaitCondition(Target target) {
    Supplier<JsonNode> service = () -> api.get(SERVICES + "/" + target.service()).orElseThrow();
    try {
      Lab.poll(
          target + " to be spread",
          TIMEOUT,
          () -> Optional.of(service.get()).filter(Workload::isSpread));
    } catch (LabException e) {
      throw new LabException(e.getMessage() + ": " + service.get().path("status"), e);
    }
  }

  public static boolean isSpread(JsonNode service) {
    return service.path("status").findParents("type").stream()
        .anyMatch(
            condition ->
                Json.text(condition, "type").equals("Spread")
                    && Json.text(condition, "status").equals("True"));
  }

  /**
   * Returns the nodes through which new connections enter, or an empty set if a connection fails.
   */
  Set<String> entries(Target target) {
    var seen =
        inClient(() -> Sockets.greetings(Sockets.ANY, target, SAMPLE, SAMPLE_TIMEOUT_MILLIS));
    return seen.size() < SAMPLE
        ? Set.of()
        : seen.stream()
            .map(greeting -> greeting.entry(cluster.nodes()))
            .collect(Collectors.toSet());
  }

  /** Moves all addresses to one node, and waits until it announces them. */
  public void announceFrom(Node node, List<Target> targets) {
    prefer(Optional.of(node));
    var addresses = targets.stream().map(Target::address).toList();
    Lab.poll(
        "all addresses on " + node,
        TIMEOUT,
        () ->
            Optional.of(cluster.answerers().of(addresses))
                .filter(
                    owners -> Collections.frequency(owners.values(), node) == addresses.size()));
    // Otherwise the addresses would return to the node after a failure.
    prefer(Optional.empty());
  }

  private void prefer(Optional<Node> node) {
    var selectors =
        node.map(
            each ->
                "[{weight: 100, preference: {matchLabels: {kubernetes.io/hostname: "
                    + each
                    + "}}}]");
    api.patch(
        "/apis/metallb.io/v1beta1/namespaces/herald-system/l2advertisements/lan",
        Json.read("spec: {preferredNodeSelectors: " + selectors.orElse("null") + "}"));
  }

  /** Applies a merge patch in YAML to the Services of these targets. */
  void patch(List<Target> targets, String yaml) {
    targets.stream()
        .map(Target::service)
        .distinct()
        .forEach(name -> api.patch(SERVICES + "/" + name, Json.read(yaml)));
  }

  /** Gives the addresses virtual MAC addresses, or takes them away, and waits for the change. */
  public void useVirtualMacs(List<Target> targets, boolean wanted) {
    FixedNeighborCase.useVirtualMacs(this, targets, wanted);
  }

  public void scale(int pods) {
    kubectl("scale deployment/server --replicas=" + pods);
    kubectl("rollout status deployment/server --timeout=180s");
    Lab.poll(
        pods + " pods",
        TIMEOUT,
        () -> Optional.of(podNodes()).filter(nodes -> nodes.size() == pods));
  }

  /** Whether each node has this many pods, including those that are terminating. */
  boolean isEven(int pods) {
    var nodes = podNodes();
    return nodeNames().stream().allMatch(node -> Collections.frequency(nodes, node) == pods);
  }

  List<String> podNodes() {
    return api.list("/api/v1/namespaces/default/pods").stream()
        .filter(pod -> Json.text(pod, "metadata", "labels", "app").equals("server"))
        .map(pod -> Json.text(pod, "spec", "nodeName"))
        .toList();
  }

  public Set<String> nodeNames() {
    return cluster.nodes().stream().map(Node::name).collect(Collectors.toSet());
  }

  /** Whether the node has any of Herald's nftables tables. */
  public static boolean hasRules(Node node) {
    return node.namespace()
        .run("nft", "list", "tables")
        .orThrow("nft list tables")
        .contains("herald-spread-");
  }

  /**
   * Waits until no node has the chains for spreading. Herald's tables remain, because they also
   * hold the node rules for ordinary addresses.
   */
  void awaitNoSpreading() {
    for (var node : cluster.nodes()) {
      Lab.poll(
          "the rules for spreading to be removed from " + node.name(),
          TIMEOUT,
          () ->
              Optional.of(node.namespace().run("nft", "list", "chains").orThrow("nft list chains"))
                  .filter(chains -> !chains.contains("search_narrow")));
    }
  }

  <T> T inClient(Callable<T> task) {
    return cluster.clientHost().namespace().call(task);
  }

  public void kubectl(String command) {
    cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }

  void apply(String yaml) {
    cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
  }

  private static String resource(String name) {
    try (var in = Objects.requireNonNull(Workload.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
