package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the speakers expose to other machines on the LAN, and what a stolen token allows. */
@OnCluster(nodes = 2)
class SecurityIT {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final TestCluster herald;

  SecurityIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  @Tag("gate")
  void unauthenticatedClient_getsProbesAndMetrics_andNothingElse() {
    var address = herald.cluster().nodes().get(0).host().addresses().ipv4();

    assertThat(page(address, "/ready")).isNotBlank();
    assertThat(page(address, "/metrics")).contains("herald_build_info");
    assertThat(page(address, "/state")).isEmpty();
    assertThat(page(address, "/cluster/members")).isEmpty();
    assertThat(answerToPlainAkka(address)).as("the connection is ended").isEqualTo(-1);
    assertThat(herald.kubectl("-n herald-system get secret herald-speakers -o name"))
        .isEqualToIgnoringNewLines("secret/herald-speakers");
  }

  /**
   * Opens idle connections from inside a pod to each port of every speaker, and prints how many
   * were established on each.
   */
  private static final String SILENCE =
      """
      ulimit -n 4096
      for net in $(ip netns list | cut -d ' ' -f 1); do
        ip netns exec $net ip address | grep -q " $POD/" && pod=$net
      done
      for at in $SPEAKERS; do
        ip netns exec $pod bash -c '
          for i in {1..1500}; do exec {fd}<>/dev/tcp/$0 && echo; done
          sleep 10' $at 2>/dev/null | wc -l &
      done
      wait
      """;

  @Test
  void idleConnections_fromAPod_moveNoAddressAndStopNoSpeaker() throws Exception {
    herald.pool("192.168.1.230-192.168.1.239");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.awaitStandbys(address);
    var restarts = restarts();
    var nodes =
        herald.cluster().nodes().stream()
            .collect(Collectors.toMap(Node::name, Function.identity()));
    // Pods of an earlier test may still exist, either unscheduled or on a deleted node.
    var pod =
        herald.api().list("/api/v1/namespaces/default/pods").stream()
            .filter(objectNode -> Json.text(objectNode, "metadata", "name").startsWith("web"))
            .filter(objectNode -> Json.text(objectNode, "status", "phase").equals("Running"))
            .filter(objectNode -> nodes.containsKey(Json.text(objectNode, "spec", "nodeName")))
            .findFirst()
            .orElseThrow();
    var node = nodes.get(Json.text(pod, "spec", "nodeName"));
    var speakers =
        herald.cluster().nodes().stream()
            .map(each -> each.host().addresses().ipv4())
            .flatMap(ip -> Stream.of(ip + "/7946", ip + "/8558"))
            .collect(Collectors.joining(" "));
    var probe = herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
    long begun = System.nanoTime();

    var silence =
        TestProcess.of(herald.cluster().machine(node).inside(List.of("bash", "-c", SILENCE)));
    silence.environment().put("POD", Json.text(pod, "status", "podIP"));
    silence.environment().put("SPEAKERS", speakers);
    var opened = silence.run().output();

    var result = probe.stop();
    assertThat(opened.lines()).as("connections").hasSize(4).containsOnly("1500");
    assertThat(result.answered()).isPositive();
    assertThat(result.lost()).as("%s", result).isZero();
    assertThat(herald.cluster().client().answers(address, begun).moves()).isZero();
    assertThat(restarts()).isEqualTo(restarts);
    herald.awaitSpeakers();
  }

  /** The speakers' pods, and how often each container was started. */
  private String restarts() {
    return herald.kubectl(
        "-n herald-system get pods -l app.kubernetes.io/name=herald -o"
            + " jsonpath={range.items[*]}{.metadata.uid}:{.status.containerStatuses[*].restartCount};{end}");
  }

  /** Follows docs/security.md. */
  @Test
  void token_grantsAccessThatUnauthenticatedClientsLack(@TempDir Path folder) throws IOException {
    var address = herald.cluster().nodes().get(0).host().addresses().ipv4();
    var terminal = new Terminal(herald.cluster(), folder);
    Files.createSymbolicLink(
        terminal.programs().resolve("kubectl-herald"), Checkout.file("bin/kubectl-herald"));
    var token = terminal.run("kubectl herald token").orThrow("token").strip();

    var answer =
        herald
            .cluster()
            .clientHost()
            .namespace()
            .run(
                "curl",
                "-sS",
                "-H",
                "Herald-Token: " + token,
                "http://" + address + ":8558/cluster/members");

    assertThat(answer.output()).contains("\"members\"");
  }

  private String page(String address, String path) {
    var client = herald.cluster().clientHost().namespace();
    return Pages.get(client, "http://" + address + ":8558" + path, LIMIT);
  }

  private int answerToPlainAkka(String address) {
    return herald
        .cluster()
        .clientHost()
        .namespace()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, 7946), (int) LIMIT.toMillis());
                socket.setSoTimeout((int) LIMIT.toMillis());
                socket.getOutputStream().write("AKKA\u0001".getBytes(StandardCharsets.US_ASCII));
                return socket.getInputStream().read();
              }
            });
  }

  @Test
  @Tag("gate")
  void policy_letsOnlyTheAllocatorWriteTheStatusOfServices() {
    herald.pool("192.168.1.230-192.168.1.239");
    herald.kubectl("apply -k rig/real-cluster/src/test/resources/allocator-only");
    try {
      herald.service("guarded", "none");
      var address = herald.awaitAddress("guarded");
      var allocator =
          herald
              .kubectl(
                  "-n herald-system get lease herald-allocator -o jsonpath={.spec.holderIdentity}")
              .strip();
      var other =
          herald.cluster().nodes().stream()
              .map(Node::name)
              .filter(node -> !node.equals(allocator))
              .findFirst()
              .orElseThrow();

      TestCluster.poll(
          "the policy to be in force",
          () -> Optional.of(steal(other)).filter(said -> said.contains("allocates")));

      assertThat(steal(other)).contains("only the speaker on " + allocator + " allocates");
      assertThat(herald.addresses("guarded")).containsExactly(address);
      assertThat(steal(allocator)).contains("\"loadBalancer\"");
    } finally {
      herald.kubectl("delete -k rig/real-cluster/src/test/resources/allocator-only");
    }
  }

  /** Returns the API server's response to a status write with the token of a node's speaker. */
  private String steal(String node) {
    var pod =
        herald.api().list("/api/v1/namespaces/herald-system/pods").stream()
            .filter(objectNode -> Json.text(objectNode, "spec", "nodeName").equals(node))
            .findFirst()
            .orElseThrow();
    var token =
        herald
            .kubectl(
                "-n herald-system create token speaker --bound-object-kind Pod --bound-object-name "
                    + Json.text(pod, "metadata", "name"))
            .strip();
    var server =
        herald.kubectl("config view --minify -o jsonpath={.clusters[0].cluster.server}").strip();
    return TestProcess.of(
            "curl",
            "-sk",
            "-XPATCH",
            "-HAuthorization: Bearer " + token,
            "-HContent-Type: application/merge-patch+json",
            "-d{\"status\":{\"conditions\":[]}}",
            server + "/api/v1/namespaces/default/services/guarded/status")
        .run()
        .output();
  }
}
