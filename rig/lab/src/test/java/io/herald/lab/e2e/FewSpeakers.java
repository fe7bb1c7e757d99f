package io.herald.lab.e2e;

import io.herald.lab.DaemonSetPods;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.BenchLabs;
import io.herald.lab.bench.Workload;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A lab with speakers on its first nodes only, and a Service with a pod on every node. */
public final class FewSpeakers implements AutoCloseable {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

  /** Long enough for every speaker that watches a node to have its turn. */
  private static final Duration FALSE_ALARM = Duration.ofSeconds(7);

  private static final String FIREWALL =
      """
      table inet closed {
        chain input { type filter hook input priority 0; iif != lo meta l4proto tcp drop; }
      }
      """;

  private final Lab lab;
  private final int speakers;
  private final Set<String> marked = ConcurrentHashMap.newKeySet();

  private FewSpeakers(Lab lab, int speakers) {
    this.lab = lab;
    this.speakers = speakers;
  }

  /** Starts the lab, and waits until every speaker has reached every other node. */
  public static FewSpeakers start(int speakers, int nodes) {
    var options = LabOptions.defaults().withNodes(nodes).withoutSpeakers().withoutClient();
    var plan = AddressPlan.of(options.subnet4(), options.subnet6());
    var contacts =
        IntStream.rangeClosed(1, speakers)
            .mapToObj(number -> plan.node(number).ipv4() + ":8558")
            .collect(Collectors.joining(","));
    return BenchLabs.start(
        options.withSpeakerEnvironment(Map.of("HERALD_DISCOVERY_CONTACT_POINTS", contacts)),
        lab -> {
          var cluster = new FewSpeakers(lab, speakers);
          cluster.prepare();
          return cluster;
        });
  }

  private void prepare() {
    var withSpeaker = lab.nodes().subList(0, speakers);
    others().forEach(node -> node.forget(lab.speaker(node)));
    new DaemonSetPods().create(lab.api(), withSpeaker);
    withSpeaker.forEach(node -> lab.speaker(node).start());
    var workload = new Workload(lab);
    workload.pool("192.168.1.210-192.168.1.219");
    workload.pods(WAIT_TIMEOUT);
    workload.service("web");
    new SpeakerExpectations(withSpeaker, lab.clientHost(), WAIT_TIMEOUT).awaitMembers(speakers);
    workload.awaitAddress("web", WAIT_TIMEOUT);
    // Herald marks only endpoints, and the lab's controllers pause after starting many pods.
    workload.awaitEndpoints("web", WAIT_TIMEOUT);
    for (var node : withSpeaker) {
      Lab.poll(
          "the speaker on " + node + " to reach all nodes",
          WAIT_TIMEOUT,
          () -> Optional.of(node).filter(this::hasReachedAll));
    }
    lab.api()
        .watch(
            "v1",
            "Pod",
            change -> {
              if (change.object().toString().contains("HeraldNodeIsSilent")) {
                marked.add(Json.text(change.object(), "spec", "nodeName"));
              }
            });
  }

  private boolean hasReachedAll(Node node) {
    try {
      var coverage = ".*without a speaker.*\\breached\\W+" + others().size() + "\\b.*";
      return Files.readAllLines(lab.speaker(node).log()).stream()
          .anyMatch(line -> line.matches(coverage));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The nodes without a speaker. */
  public List<Node> others() {
    return lab.nodes().subList(speakers, lab.nodes().size());
  }

  /** The names of the nodes whose pods a speaker has marked not ready at any time. */
  public Set<String> marked() {
    return Set.copyOf(marked);
  }

  /** Powers a node off, and returns the time until its pod is marked not ready. */
  public Duration powerOff(Node node) {
    return awaitReadiness(node, "False", lab.powerOff(node));
  }

  /** Cuts a node off until its pod is marked, and returns the time from its return to ready. */
  public Duration cutOffBriefly(Node node) {
    awaitReadiness(node, "False", node.host().isolate());
    node.host().join();
    return awaitReadiness(node, "True", System.nanoTime());
  }

  /**
   * Temporarily stops the kubelet on one node, and drops all TCP traffic on another with a
   * firewall.
   */
  public void raiseFalseAlarms(Node withoutKubelet, Node behindFirewall) {
    lab.software(withoutKubelet).stop(NodeSoftware.KUBELET);
    behindFirewall.namespace().runWithInput(FIREWALL, "nft", "-f", "-").orThrow("a firewall");
    Sleep.during(FALSE_ALARM);
    behindFirewall.namespace().run("nft", "delete", "table", "inet", "closed").orThrow("nft");
    lab.software(withoutKubelet).start(NodeSoftware.KUBELET);
  }

  private Duration awaitReadiness(Node node, String status, long since) {
    new Workload(lab).awaitReadiness(node, status, WAIT_TIMEOUT);
    return Duration.ofNanos(System.nanoTime() - since);
  }

  @Override
  public void close() {
    lab.close();
  }
}
