package io.herald.cluster.nodefailures;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.RealCluster;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The workload: a web and echo server on every node, behind a Service of each traffic policy. */
final class WebServices {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String EXCLUDE = "node.kubernetes.io/exclude-from-external-load-balancers";

  private final RealCluster cluster;
  private final SpeakerExpectations speakers;

  private WebServices(RealCluster cluster) {
    this.cluster = cluster;
    speakers = new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), TIMEOUT);
  }

  /** Creates the pool, pods and Services on a cluster where Herald is installed. */
  static WebServices start(RealCluster cluster) throws IOException {
    var services = new WebServices(cluster);
    services.kubectl("wait --for=condition=Established crd --all");
    try (var in = Objects.requireNonNull(WebServices.class.getResourceAsStream("web.yaml"))) {
      var yaml = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
    }
    return services;
  }

  /**
   * Waits until everything is healthy, and moves all addresses to one node, so that one fault
   * affects them all.
   *
   * @return that node
   */
  Node gatherOnOneNode() {
    awaitHealth();
    return moveAllTo(cluster.answerers().await(Target.CLUSTER_IPV4.address(), TIMEOUT));
  }

  /** Waits until everything is healthy, and moves all addresses to this node. */
  Node gatherOn(Node owner) {
    awaitHealth();
    return moveAllTo(owner);
  }

  private void awaitHealth() {
    speakers.awaitMembers(cluster.nodes().size());
    speakers.awaitReady();
    kubectl("rollout status daemonset/web --timeout=240s");
    awaitStandbys();
  }

  private Node moveAllTo(Node owner) {
    if (!announcesAll(owner)) {
      kubectl("label nodes -l kubernetes.io/hostname!=" + owner + " " + EXCLUDE + "=");
      Lab.poll(
          "all addresses on " + owner,
          TIMEOUT,
          () -> Optional.of(owner).filter(this::announcesAll));
      kubectl("label nodes --all " + EXCLUDE + "-");
      awaitStandbys();
    }
    return owner;
  }

  private void awaitStandbys() {
    speakers.awaitStandbys(Target.addresses());
  }

  /** Whether this node, and no other, answers for every address. */
  boolean announcesAll(Node node) {
    var owners = cluster.answerers().of(Target.addresses());
    return owners.size() == Target.values().length
        && Set.copyOf(owners.values()).equals(Set.of(node));
  }

  /**
   * Admits only the client, with {@code loadBalancerSourceRanges}. Returns an action that undoes
   * this.
   */
  Runnable admitOnlyTheClient() {
    var client = cluster.clientHost().addresses();
    setSourceRanges(List.of(client.ipv4() + "/32", client.ipv6() + "/128"));
    return () -> setSourceRanges(List.of());
  }

  /** Changes all ports of the Services to UDP. Returns an action that undoes this. */
  Runnable useOnlyUdp() {
    setProtocol("UDP");
    return () -> setProtocol("TCP");
  }

  private void setProtocol(String protocol) {
    var patch = Json.object();
    var ports = patch.putObject("spec").putArray("ports");
    ports.addObject().put("name", "http").put("port", Target.WEB_PORT).put("protocol", protocol);
    ports.addObject().put("name", "echo").put("port", Target.ECHO_PORT).put("protocol", protocol);
    patch(patch);
  }

  /** Whether the plan lists the node for every address, and the node passes all checks. */
  boolean isEligible(Node node) {
    var text = SpeakerExpectations.ask(node, "/state");
    if (text.isBlank()) {
      return false;
    }
    var state = Json.read(text);
    long addresses =
        state.path("plan").findValues("candidates").stream()
            .filter(candidates -> candidates.findValuesAsText("node").contains(node.name()))
            .count();
    return state.path("failedNodes").isEmpty() && addresses >= Target.values().length;
  }

  private void setSourceRanges(List<String> ranges) {
    var patch = Json.object();
    ranges.forEach(patch.putObject("spec").putArray("loadBalancerSourceRanges")::add);
    patch(patch);
  }

  private void patch(JsonNode patch) {
    cluster
        .kubectl("patch", "service", "web", "web-local", "--type=merge", "-p", patch.toString())
        .orThrow("patching the Services");
  }

  private void kubectl(String command) {
    cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }
}
