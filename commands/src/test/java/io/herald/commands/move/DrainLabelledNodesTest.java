package io.herald.commands.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import io.herald.commands.FakeCluster;
import io.herald.commands.FakeCluster.Answer;
import io.herald.model.json.Json;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code drain} where kubeadm or Talos has put the exclude label on nodes. */
@Tag("io")
@Tag("slow")
class DrainLabelledNodesTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String EXCLUDED = Node.EXCLUDE_LABEL + ": ''";
  private static final String CONTROL_PLANE =
      EXCLUDED + ", node-role.kubernetes.io/control-plane: ''";

  @TempDir private Path folder;
  private FakeCluster cluster;
  private Commands commands;
  private volatile String owner = "n1";
  private volatile boolean ignoresLabel;

  @BeforeEach
  void start() throws IOException {
    commands = new Commands(folder);
    cluster = new FakeCluster((pod, token) -> new Answer(200, state(pod)));
    for (String node : NODES) {
      cluster.speaker(node, "", "");
      node(node, CONTROL_PLANE);
    }
    String metadata = "metadata: {name: lan, namespace: herald-system}\n";
    cluster.put("ipaddresspools/lan", metadata + "spec: {addresses: [10.0.0.0/24]}");
    cluster.put("l2advertisements/lan", metadata);
    cluster.put(
        "endpointslices/web",
        """
        metadata: {name: web, namespace: shop, labels: {kubernetes.io/service-name: web}}
        endpoints: [{addresses: [10.244.0.1], nodeName: n3}]
        """);
    service("");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void node(String name, String labels) throws IOException {
    cluster.put("nodes/" + name, "metadata: {name: %s, labels: {%s}}".formatted(name, labels));
  }

  private void service(String annotations) throws IOException {
    cluster.put(
        "services/web",
        """
        metadata: {name: web, namespace: shop, annotations: {%s}}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}
        status: {loadBalancer: {ingress: [{ip: 10.0.0.7}]}}
        """
            .formatted(annotations));
  }

  private Map<String, String> metadata(String object, String field) {
    return Json.map(cluster.get(object), "metadata", field);
  }

  /** Among equal nodes the allocator moves an address only to the one that its Service prefers. */
  private String state(String node) {
    owner =
        metadata("services/web", "annotations")
            .getOrDefault(ServiceAnnotation.PREFERRED_NODE.key(), owner);
    return """
        {"announced": [%s], "speaker": {"ignoreExcludeLabel": %s},
         "plan": {"version": {"term": 1, "sequence": 1}, "assignments": [
           {"address": "10.0.0.7", "services": ["shop/web"], "epoch": 1, "candidates": [{"node": "%s"}]}]},
         "speakers": [{"node": "%s", "lane": "%s:7946#1", "interfaces": [
           {"name": "eth0", "carrier": true, "arp": true, "subnets": ["10.0.0.1/16"]}]}]}
        """
        .formatted(
            node.equals(owner) ? "{\"address\": \"10.0.0.7\"}" : "",
            ignoresLabel,
            owner,
            node,
            node);
  }

  private int drain(String node, String option) throws IOException {
    return commands.herald("drain", node, option, cluster.option(folder));
  }

  private int drain(String node) throws IOException {
    return drain(node, "--timeout=30");
  }

  @Test
  void allLabelled_addressMoves_butNeverToADrainedNode() throws IOException {
    assertThat(drain("n2")).as(commands.out() + commands.err()).isZero();

    assertThat(drain("n1", "--wait=0")).as(commands.out() + commands.err()).isZero();
    assertThat(owner).isEqualTo("n3");
    assertThat(metadata("services/web", "annotations")).isEmpty();

    assertThat(drain("n3")).isEqualTo(1);
    assertThat(owner).isEqualTo("n3");
    assertThat(commands.out()).contains("n3 still announces 1 address", "no other node is better");
  }

  @Test
  void onlyWorker_addressMovesToTheControlPlane_notToAnExcludedWorker() throws IOException {
    node("n1", "");
    node("n2", EXCLUDED);

    assertThat(drain("n1")).as(commands.out() + commands.err()).isZero();
    assertThat(owner).isEqualTo("n3");
  }

  @Test
  void preferredNodeSetByAUser_isNotOverwritten() throws IOException {
    service(ServiceAnnotation.PREFERRED_NODE.key() + ": n1");

    assertThat(drain("n1")).isEqualTo(1);

    assertThat(commands.out()).contains(ServiceAnnotation.PREFERRED_NODE.key());
    assertThat(metadata("services/web", "annotations")).containsValue("n1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        CONTROL_PLANE,
        Node.EXCLUDE_LABEL + ": mine",
        Node.EXCLUDE_LABEL + ": 'false'",
        "node-role.kubernetes.io/control-plane: ''",
        "rack: a"
      })
  void undo_restoresTheLabels_evenAfterTwoDrains(String labels) throws IOException {
    node("n2", labels);
    Map<String, String> before = metadata("nodes/n2", "labels");

    assertThat(List.of(drain("n2", "--wait=0"), drain("n2"))).containsOnly(0);
    assertThat(metadata("nodes/n2", "labels").get(Node.EXCLUDE_LABEL)).isIn("", "mine");

    assertThat(drain("n2", "--undo")).isZero();

    assertThat(metadata("nodes/n2", "labels")).isEqualTo(before);
    assertThat(metadata("nodes/n2", "annotations")).isEmpty();
  }

  @Test
  void undo_withoutAnnotation_removesTheLabelOfAWorkerOnly() throws IOException {
    node("n2", EXCLUDED);

    assertThat(List.of(drain("n1", "--undo"), drain("n2", "--undo"))).containsOnly(0);

    assertThat(metadata("nodes/n1", "labels")).containsKey(Node.EXCLUDE_LABEL);
    assertThat(metadata("nodes/n2", "labels")).isEmpty();
    assertThat(commands.out()).contains("kubectl label node n1 " + Node.EXCLUDE_LABEL + "-");
  }

  @Test
  void unknownNode_isReported() throws IOException {
    assertThat(drain("n9")).isEqualTo(2);
    assertThat(commands.err()).contains("there is no node \"n9\"");
  }

  @Test
  void speakerFails_theNodeKeepsItsPlannedAddresses_andWaitDoesNotEndEarly() throws IOException {
    cluster.put(
        "pods/n1",
        """
        metadata: {name: n1, namespace: herald-system}
        spec: {nodeName: n1, containers: [{name: speaker}]}
        status: {containerStatuses: [{name: speaker, state: {waiting: {reason: CrashLoopBackOff}}}]}
        """);
    long start = System.nanoTime();

    int status = commands.herald("drain", "n1", "--wait=2", "--timeout=1", cluster.option(folder));

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(2));
    assertThat(status).as(commands.out() + commands.err()).isEqualTo(1);
    assertThat(commands.out()).contains("n1 still announces 1 address");
  }

  @Test
  void labelIsIgnored_nodeIsMarkedAsDrained() throws IOException {
    ignoresLabel = true;

    assertThat(drain("n2")).as(commands.out() + commands.err()).isZero();
    assertThat(metadata("nodes/n2", "annotations")).containsKey(Node.DRAINED_ANNOTATION);
  }
}
