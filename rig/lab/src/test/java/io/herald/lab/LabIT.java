package io.herald.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.network.LabDirectory;
import io.herald.model.testing.NeedsRoot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

@NeedsRoot
class LabIT {
  private static final LabOptions QUIET = LabOptions.defaults().withoutSpeakers().withoutClient();

  /** The kubelet takes 10 s on an idle machine. */
  private static final Duration KUBELET_TAKES = Duration.ofSeconds(30);

  @Test
  void deployment_runsAsProcessesAndIsReachableByItsClusterAddress() {
    try (var lab = Lab.start(QUIET)) {
      lab.kubectl("apply", "-f", "manifests/samples/article/nginx-deployment.yaml")
          .orThrow("apply");
      lab.kubectl("apply", "-f", "manifests/samples/article/nginx-service.yaml").orThrow("apply");
      await()
          .untilAsserted(
              () ->
                  assertThat(lab.kubectl("get", "pods", "-o", "wide").orThrow("get pods").lines())
                      .anyMatch(line -> line.matches("nginx-1 +1/1 +Running.*k8s-master.*"))
                      .anyMatch(line -> line.matches("nginx-2 +1/1 +Running.*k8s-node.*")));
      assertThat(lab.kubectl("get", "nodes").output()).contains("Ready").contains("k8s-node");
      var ip = lab.kubectl("get", "svc", "nginx", "-o", "jsonpath={.spec.clusterIP}").output();
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          lab.node("k8s-master")
                              .namespace()
                              .run("curl", "-s", "-m2", "http://" + ip + ":8080")
                              .output())
                      .contains("Welcome to nginx"));
    }
  }

  /** The other host stands for a machine on a real network that has the same addresses. */
  @Test
  void kubeconfigOfAHost_worksThere_andSendsNothingElsewhere() {
    try (var lab = Lab.start(QUIET)) {
      var node = lab.node("k8s-node");
      var kubeconfig = "--kubeconfig=" + lab.controlPlane().kubeconfigOn(node.host());
      var getNodes = new String[] {"kubectl", kubeconfig, "get", "--raw=/api/v1/nodes"};
      assertThat(node.namespace().run(getNodes).output()).contains("k8s-master");

      var elsewhere = lab.lan().plug("elsewhere", lab.addresses().otherHost()).namespace();
      var counter =
          """
          table inet sent {
            chain output {
              type filter hook output priority 0;
              oif != lo meta l4proto { tcp, udp } counter
            }
          }
          """;
      elsewhere.runWithInput(counter, "nft", "-f", "-").orThrow("counting");
      assertThat(elsewhere.run(getNodes).output()).contains("refused");
      assertThat(elsewhere.run("nft", "list", "ruleset").output()).contains("counter packets 0 ");

      lab.powerOff(node);
      lab.powerOn(node);
      lab.controlPlane().kubeconfigOn(node.host());
      assertThat(node.namespace().run(getNodes).output()).contains("k8s-master");
    }
  }

  /**
   * A kubelet that is running and can reach the API server reverts status changes by other clients
   * within 10 s.
   */
  @Test
  void podMarkedNotReady_isNotAnEndpoint_untilItsKubeletReportsItReady() {
    try (var lab = Lab.start(QUIET.withNodeGrace(Duration.ofSeconds(1)))) {
      lab.kubectl("apply", "-f", "manifests/samples/article/nginx-deployment.yaml")
          .orThrow("apply");
      lab.kubectl("apply", "-f", "manifests/samples/article/nginx-service.yaml").orThrow("apply");
      await().untilAsserted(() -> assertThat(ready(lab)).containsExactly("nginx-1", "nginx-2"));

      lab.node("k8s-node").host().isolate();
      mark(lab, "nginx-1");
      mark(lab, "nginx-2");
      // All kubelets check their Pods in the same round, so the second kubelet has tried as well.
      await()
          .atMost(KUBELET_TAKES)
          .untilAsserted(() -> assertThat(ready(lab)).containsExactly("nginx-1"));
      lab.node("k8s-node").host().join();
      await()
          .atMost(KUBELET_TAKES)
          .untilAsserted(() -> assertThat(ready(lab)).containsExactly("nginx-1", "nginx-2"));

      lab.powerOff(lab.node("k8s-node"));
      await().untilAsserted(() -> assertThat(ready(lab)).containsExactly("nginx-1"));
      lab.powerOn(lab.node("k8s-node"));
      await().untilAsserted(() -> assertThat(ready(lab)).containsExactly("nginx-1", "nginx-2"));
    }
  }

  private static void mark(Lab lab, String pod) {
    var url = "https://%s:6443/api/v1/namespaces/default/pods/%s/status";
    var patch =
        "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"False\","
            + " \"reason\": \"HeraldNodeIsSilent\"}]}}";
    var api = lab.host("api").addresses().ipv4();
    var type = "Content-Type: application/strategic-merge-patch+json";
    lab.clientHost()
        .namespace()
        .run("curl", "-sfk", "-XPATCH", "-H", type, "-d", patch, url.formatted(api, pod))
        .orThrow("marking " + pod);
  }

  private static List<String> ready(Lab lab) {
    var slice = lab.api().get("discovery.k8s.io/v1", "EndpointSlice", "default", "nginx-ipv4");
    return slice.stream()
        .flatMap(found -> StreamSupport.stream(found.path("endpoints").spliterator(), false))
        .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean())
        .map(endpoint -> endpoint.at("/targetRef/name").asText())
        .sorted()
        .toList();
  }

  @Test
  void twoConcurrentLabs_areIsolated_andLeaveNothingBehind() {
    var folders = new ArrayList<Path>();
    try (var first = Lab.start(QUIET);
        var second = Lab.start(QUIET.withControlPlaneOnMaster(true))) {
      assertThat(first.id()).isNotEqualTo(second.id());
      assertThat(first.kubectl("get", "nodes").succeeded()).isTrue();
      assertThat(second.kubectl("get", "nodes").succeeded()).isTrue();
      folders.addAll(List.of(first.folder(), second.folder()));
      assertThat(LabDirectory.running()).containsAll(folders);
    }
    // The lab of another test may be running at the same time.
    assertThat(LabDirectory.running()).doesNotContainAnyElementsOf(folders);
  }

  @Test
  void masterPoweredOff_stopsTheApiServer_andNodeIsNotReadyAfterTheGracePeriod() {
    try (var lab =
        Lab.start(QUIET.withControlPlaneOnMaster(true).withNodeGrace(Duration.ofMillis(300)))) {
      var master = lab.node("k8s-master");
      lab.powerOff(master);
      // A raw request avoids API discovery, which would keep retrying for much longer.
      assertThat(lab.kubectl("get", "--raw", "/readyz", "--request-timeout=1s").succeeded())
          .isFalse();
      lab.powerOn(master);
      assertThat(lab.kubectl("get", "nodes").succeeded()).isTrue();

      lab.powerOff(lab.node("k8s-node"));
      await()
          .untilAsserted(
              () -> assertThat(lab.kubectl("get", "nodes").output()).contains("NotReady"));
    }
  }
}
