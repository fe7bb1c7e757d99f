package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replaces an imitation of MetalLB's Helm release as docs/migrating.md says. Its speakers only hold
 * their port, so the test points the client at the nodes that MetalLB's would have announced from.
 */
@Tag("cluster")
class HelmMigrationIT {
  private static final Manual PAGE = new Manual(Manual.MIGRATION.toString());

  private static final String SPEAKERS =
      """
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: metallb-speaker, labels: {app.kubernetes.io/name: metallb}}
      spec:
        selector: {matchLabels: {app: metallb}}
        template:
          metadata: {labels: {app: metallb}}
          spec:
            hostNetwork: true
            terminationGracePeriodSeconds: 1
            containers:
              - {name: speaker, image: "localhost/box:1", command: [busybox, httpd, -f, -p, "7946"], ports: [{containerPort: 7946}]}
      """;

  private static final String CONFIGURATION =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: metallb-system}
      spec: {addresses: [192.168.1.210-192.168.1.219]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: metallb-system}
      """;

  private static final String FRR_CONFIGURATION =
      "{apiVersion: frrk8s.metallb.io/v1beta1, kind: FRRConfiguration, metadata: {name: %s, namespace: metallb-system}}";

  private static final List<String> ADDRESSES =
      List.of("192.168.1.210", "192.168.1.211", "192.168.1.212", "192.168.1.213");

  @AutoClose private TestCluster herald;
  @TempDir private Path folder;
  private Terminal terminal;

  @AfterEach
  void keepLogs() throws IOException {
    if (herald != null) {
      herald.cluster().keepLogs(Checkout.file("rig/real-cluster/target/logs/HelmMigrationIT"));
    }
  }

  @ParameterizedTest(name = "Helm {0}")
  @ValueSource(ints = {3, 4})
  void upgrade_isRefusedWhileHeraldCannotWork_andThenResetsNoConnection(int helm)
      throws IOException {
    SharedCluster.requirePrerequisites();
    herald = TestCluster.start(3);
    var cluster = herald.cluster();
    cluster.load(TestCluster.FRR_IMAGE);
    terminal = Terminal.inCopy(cluster, folder).withHelm(helm);
    installMetalLb();
    // MetalLB's election spreads these addresses, but its last speaker takes all of them.
    Node last = cluster.nodes().get(1);
    ADDRESSES.forEach(address -> announce(address, last));
    String pods = pods();

    var held = new TreeMap<String, HeldConnections>();
    try (var opened = new Opened()) {
      var requests =
          ADDRESSES.stream()
              .map(
                  address ->
                      opened.add(
                          cluster
                              .client()
                              .start(ProbeSpec.tcp(address, 80).every(200).timeout(3000))))
              .toList();
      for (String address : ADDRESSES) {
        held.put(address, opened.add(HeldConnections.open(cluster.clientHost(), address, 80)));
      }

      assertRefusals();
      assertThat(pods()).isEqualTo(pods);

      Files.writeString(folder.resolve("values.yaml"), "speaker: {frr: {enabled: true}}");
      PAGE.commands("With Helm").forEach(command -> terminal.succeed(command.text()));

      assertThat(ADDRESSES).map(herald::awaitAnnouncer).containsOnly(last);
      assertThat(held.values()).allMatch(connections -> connections.cut() == 0);
      assertThat(requests).allSatisfy(probe -> assertThat(probe.stop().lost()).isZero());
    }
    assertThat(herald.kubectl("get daemonsets,jobs,roles,clusterroles -A -o name"))
        .doesNotContain("metallb-speaker", "herald-test", "herald-preflight");

    terminal.succeed(PAGE.script("Going back"));
    herald.kubectl("-n metallb-system rollout status daemonset/metallb-speaker --timeout=240s");
  }

  private void assertRefusals() throws IOException {
    assertRefused(
        "speaker: {image: {tag: v0.16.2}}", "looks like a version of MetalLB", "add values to");
    assertRefused(
        "speaker: {frr: {enabled: true, image: {repository: frrouting/frr}}}",
        "looks like the FRR of MetalLB");

    herald.apply(FRR_CONFIGURATION.formatted("metallb-own"));
    assertRefused("{}", "has not written: metallb-system/metallb-own.");
    herald.kubectl("-n metallb-system delete frrconfiguration metallb-own");

    var nodes = herald.cluster().nodes();
    terminal.succeed(
        "source bin/.images && name_archive image/target/herald-image.tar partial.tar herald:partial");
    nodes
        .subList(0, 2)
        .forEach(node -> herald.cluster().machine(node).load(folder.resolve("partial.tar")));
    TestCluster.poll(
        "a Node to list the image",
        () ->
            Optional.of(herald.kubectl("get nodes -o json"))
                .filter(all -> all.contains("herald:partial")));
    assertRefused(
        "speaker: {image: {tag: partial, pullPolicy: Never}}",
        "on " + nodes.get(2).name() + ", the image",
        "ErrImageNeverPull");

    herald
        .cluster()
        .lan()
        .blockTcp(8558, List.of(nodes.get(0).host()), List.of(nodes.get(2).host()));
    herald.apply(CONFIGURATION + "spec: {fieldOfTomorrow: 1}\n");
    assertRefused("{}", "TCP 8558 is not reachable from", "spec.fieldOfTomorrow");
    herald.apply(CONFIGURATION);
    herald.cluster().lan().heal();
  }

  private void assertRefused(String values, String... reasons) throws IOException {
    Files.writeString(folder.resolve("values.yaml"), values);
    var result = terminal.run(PAGE.commands("With Helm").get(0).text());
    Figures.print("refused with " + values, result.output());
    assertThat(result.succeeded()).isFalse();
    assertThat(result.output()).contains(reasons);
    assertThat(herald.kubectl("-n metallb-system get daemonsets -o name").lines())
        .containsExactly("daemonset.apps/metallb-speaker");
  }

  private String pods() {
    return herald.kubectl(
        "-n metallb-system get pods -l app=metallb -o jsonpath={.items[*].metadata.uid}{.items[*].status.containerStatuses[*].state}");
  }

  private void installMetalLb() throws IOException {
    var left = Checkout.file("rig/lab/src/test/resources/metallb");
    var templates = Files.createDirectories(folder.resolve("old/templates"));
    Files.writeString(
        folder.resolve("old/Chart.yaml"), "{apiVersion: v2, name: metallb, version: 0.16.2}");
    Files.writeString(templates.resolve("speakers.yaml"), SPEAKERS);
    Files.writeString(
        templates.resolve("frr.yaml"),
        Files.readString(left.resolve("chart.yaml")).split("(?m)^---$", -1)[0]);
    Files.writeString(
        templates.resolve("definitions.yaml"),
        Files.readString(left.resolve("definitions.yaml")).replaceAll("(?m)^ *caBundle:.*\\n", ""));
    terminal.succeed("helm install metallb ./old -n metallb-system --create-namespace --wait");
    // MetalLB's controller writes its certificate as a second field manager.
    terminal.succeed(
        """
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=metallb -keyout webhook.key -out webhook.crt
        kubectl patch crd bgppeers.metallb.io --field-manager=controller --type=merge \\
          -p '{"spec": {"conversion": {"webhook": {"clientConfig": {"caBundle": "'"$(base64 -w0 webhook.crt)"'"}}}}}'
        """);
    herald.apply(CONFIGURATION);
    herald.apply(FRR_CONFIGURATION.formatted("metallb-" + herald.cluster().nodes().get(0).name()));
    herald.web("web", 3);
    herald.kubectl("delete service web");
  }

  /**
   * Leaves a Service, its event and the client's ARP entry as MetalLB's speaker on a node would.
   */
  private void announce(String address, Node node) {
    String name = "web-" + address.substring(address.lastIndexOf('.') + 1);
    herald.service(name, "web");
    herald
        .api()
        .patch(
            "/api/v1/namespaces/default/services/" + name + "/status",
            Json.read(
                "status: {loadBalancer: {ingress: [{ip: %s, ipMode: VIP}]}}".formatted(address)));
    herald.apply(
        """
        apiVersion: v1
        kind: Event
        metadata: {name: %1$s}
        involvedObject: {apiVersion: v1, kind: Service, namespace: default, name: %1$s}
        reason: nodeAssigned
        message: announcing from node "%2$s" with protocol "layer2"
        lastTimestamp: "%3$s"
        """
            .formatted(name, node.name(), Instant.now()));
    var client = herald.cluster().clientHost().namespace();
    // Nothing answers ARP before Herald, so the entry has to last without a confirmation.
    client.sysctl("ipv4/neigh/eth0/base_reachable_time_ms", "3600000");
    client.ip(
        "neigh replace %s dev eth0 lladdr %s nud reachable"
            .formatted(address, node.host().addresses().mac()));
    herald.awaitPage(address);
  }
}
