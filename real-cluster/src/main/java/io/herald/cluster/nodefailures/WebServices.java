package io.herald.cluster.nodefailures;

import io.herald.cluster.RealCluster;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.Json;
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

  /** Creates pool, pods and Services on a cluster that has Herald. */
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
   * Waits until everything is healthy, and has one node announce all addresses, so that one fault
   * hits them all.
   *
   * @return that node
   */
  Node gatherOnOneNode() {
    awaitHealth();
    return moveAllTo(cluster.answerers().await(Target.CLUSTER_IPV4.address(), TIMEOUT));
  }

  /** The same with a node of the caller's choice. */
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

  /** Lets only the client in, by {@code loadBalancerSourceRanges}; returns what undoes it. */
  Runnable admitOnlyTheClient() {
    var client = cluster.clientHost().addresses();
    setSourceRanges(List.of(client.ipv4() + "/32", client.ipv6() + "/128"));
    return () -> setSourceRanges(List.of());
  }

  private void setSourceRanges(List<String> ranges) {
    var patch = Json.object();
    ranges.forEach(patch.putObject("spec").putArray("loadBalancerSourceRanges")::add);
    cluster
        .kubectl("patch", "service", "web", "web-local", "--type=merge", "-p", patch.toString())
        .orThrow("setting the source ranges");
  }

  private void kubectl(String command) {
    cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }
}
