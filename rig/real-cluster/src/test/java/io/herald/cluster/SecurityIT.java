package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.Checkout;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.VirtualMacUse;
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

  @Test
  void namesOfTenants_reachOnlyAPrometheusWithTheMonitorsToken(@TempDir Path folder)
      throws IOException {
    herald.pool("192.168.1.230/32");
    herald.web("shop", 1);
    var address = herald.awaitAddress("shop");
    var announcer = herald.awaitAnnouncer(address);
    assertThat(SpeakerExpectations.ask(announcer, "/metrics")).contains("default/shop");
    // A pod on the host's network can send these requests.
    assertThat(
            List.of(
                "/metrics",
                "/state",
                "/herald/decision?addresses",
                "/herald/ui/",
                "/cluster/members",
                "/cluster/shards/announcer"))
        .map(path -> Pages.get(announcer.namespace(), "http://127.0.0.1:8558" + path, LIMIT))
        .noneMatch(page -> page.contains("shop"))
        .anyMatch(page -> page.contains("\"members\""));
    for (var node : herald.cluster().nodes()) {
      var own = node.host().addresses().ipv4();
      assertThat(
              List.of("/metrics", "/ready", "/alive", "/herald/cluster", "/bootstrap/seed-nodes"))
          .allSatisfy(
              path ->
                  assertThat(page(own, path))
                      .isNotBlank()
                      .doesNotContain("shop", "default/", "\"default\"", "\"lan\"", address));
      assertThat(
              List.of(
                  "/state",
                  "/herald/bgp",
                  "/herald/decision",
                  "/herald/test",
                  "/herald/ui/",
                  "/cluster/members",
                  "/cluster/shards/announcer"))
          .allSatisfy(path -> assertThat(page(own, path)).isEmpty());
    }
    var terminal = new Terminal(herald.cluster(), folder);
    var doctor = Checkout.file("bin/kubectl-herald").toAbsolutePath() + " doctor";

    try (var prometheus =
        Prometheus.start(herald.cluster(), folder, Optional.of(monitorsToken()))) {
      awaitAlert(prometheus, "MetalLBAddressPoolExhausted");
      var exported =
          herald.cluster().nodes().stream()
              .flatMap(node -> SpeakerExpectations.ask(node, "/metrics").lines())
              .filter(line -> !line.startsWith("#"))
              .map(line -> line.replaceFirst("[{ ].*", ""))
              .toList();
      await()
          .untilAsserted(
              () ->
                  assertThat(prometheus.values("__name__", "{job='herald'}"))
                      .containsAll(exported));
      assertThat(terminal.run(doctor).output()).doesNotContain("ScrapedWithoutToken");
    }
    try (var prometheus = Prometheus.start(herald.cluster(), folder, Optional.empty())) {
      awaitAlert(prometheus, "HeraldScrapedWithoutToken");
      assertThat(prometheus.values("pool", "{job='herald'}")).isEmpty();
      assertThat(terminal.run(doctor).output()).containsOnlyOnce("[ScrapedWithoutToken]");
    } finally {
      // The speakers would report the problem to the next tests.
      herald.replaceSpeakers();
    }
  }

  /** Reads the token as the Prometheus operator does for the PodMonitor of the manifests. */
  private String monitorsToken() throws IOException {
    var credentials =
        Json.read(Files.readString(Checkout.file("manifests/monitoring/pod-monitor.yaml")))
            .at("/spec/podMetricsEndpoints/0/authorization/credentials");
    return herald.kubectl(
        "-n herald-system get secret %s -o go-template={{.data.%s|base64decode}}"
            .formatted(Json.text(credentials, "name"), Json.text(credentials, "key")));
  }

  /** Waits until an alert is pending or fires. */
  private static void awaitAlert(Prometheus prometheus, String alert) {
    TestCluster.poll(
        "the alert " + alert,
        () -> prometheus.values("alertname", "ALERTS").stream().filter(alert::equals).findAny());
  }

  @Test
  void virtualMacAddress_onceNoPoolAllowsIt_isKeptButNotGranted() {
    herald.useSpreadOverlay();
    herald.awaitSpeakers();
    herald.pool("192.168.1.230-192.168.1.239");
    herald.web("early", 1);
    herald.kubectl("annotate service early herald.io/virtual-mac=true");
    awaitVirtualMacReason("early", "PathVerified");

    herald.applyManifests("target/manifests/overlays/spread");
    herald.replaceSpeakers();
    herald.service("late", "early");
    herald.kubectl("annotate service late herald.io/virtual-mac=true");

    awaitVirtualMacReason("late", "PoolNotAllowed");
    awaitVirtualMacReason("early", "PathVerified");
    var address = herald.awaitAddress("early");
    var mac = VirtualMacUse.macOf(IpAddress.parse(address)).toString();
    var client = herald.cluster().clientHost().namespace();
    client.ip("neigh flush dev eth0");
    herald.awaitPage(address);
    assertThat(client.run("ip", "neigh", "show", address).output()).contains(mac);
  }

  private void awaitVirtualMacReason(String service, String reason) {
    var query = " -o jsonpath={.status.conditions[?(@.type=='VirtualMAC')].reason}";
    TestCluster.poll(
        "the reason " + reason + " of " + service,
        () -> Optional.of(herald.kubectl("get service " + service + query)).filter(reason::equals));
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
