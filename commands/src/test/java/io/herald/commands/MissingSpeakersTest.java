package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.FakeCluster.Answer;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of the commands when speakers cannot be reached, and when a node is down. */
@Tag("io")
@Tag("slow")
class MissingSpeakersTest {

  private static final String PLAN =
      """
      "plan": {"version": {"term": 1, "sequence": 1}, "assignments": [{"address": "192.168.1.210",
        "epoch": 1, "services": ["default/web"], "candidates": [{"node": "%s"}, {"node": "%s"}]}]}
      """;
  private static final String ANNOUNCES = "\"announced\": [{\"address\": \"192.168.1.210\"}]";
  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}";
  private static final String HEARS_N1 = "\"peers\": [{\"node\": \"n1\", \"status\": \"alive\"}]";
  private static final String MISSES_N1 =
      """
      "peers": [{"node": "n1", "address": "192.168.1.1", "status": "suspected"}],
      "unreachable": [{"node": "akka://herald@192.168.1.1:7946"}]
      """;
  private static final String WITHDRAWN =
      "\"deadNodes\": [{\"node\": \"n1\", \"message\": \"1 pod was declared not ready\"}]";
  private static final String KUBELET =
      """
      "failedNodes": [{"node": "n1", "check": "kubelet", "families": ["IPv4", "IPv6"],
        "message": "it fails the kubelet check", "fix": "check whether Kubernetes is stopped"}]
      """;
  private static final Answer NO_ROUTE =
      new Answer(503, "{\"message\": \"dial tcp 192.168.1.1:8558: connect: no route to host\"}");

  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  @TempDir private Path folder;
  private FakeCluster cluster;
  private String out = "";

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster((pod, token) -> answers.getOrDefault(pod, NO_ROUTE));
    for (String node : List.of("n1", "n2")) {
      cluster.speaker(node, "image: 'herald:latest'", "");
      cluster.put("nodes/" + node, "metadata: {name: %s}".formatted(node));
    }
    String metadata = "metadata: {name: lan, namespace: herald-system}\n";
    cluster.put("ipaddresspools/lan", metadata + "spec: {addresses: [192.168.1.210/31]}");
    cluster.put("l2advertisements/lan", metadata);
    cluster.put(
        "endpointslices/web",
        """
        metadata: {name: web, namespace: default, labels: {kubernetes.io/service-name: web}}
        addressType: IPv4
        endpoints: [{addresses: [10.244.2.2], nodeName: n2, conditions: {ready: true}}]
        """);
    service("web", "", "{loadBalancer: {ingress: [{ip: 192.168.1.210}]}}");
    cluster.put(
        "leases/herald-allocator",
        "spec: {holderIdentity: n1, renewTime: '2026-12-27T12:00:00.123456Z'}");
    cluster.put(
        "servicel2statuses/l2-a",
        metadata + "status: {node: n1, serviceName: web, serviceNamespace: default}");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void service(String name, String spec, String status) throws IOException {
    cluster.put(
        "services/" + name,
        """
        metadata: {name: %s, namespace: default}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, clusterIPs: [10.96.0.1],
          ports: [{port: 80}], %s}
        status: %s
        """
            .formatted(name, spec, status));
  }

  /** Makes the speaker of n2 return this response to every request. */
  private void n2Says(String... sections) {
    String state =
        """
        {"speaker": {"version": "0.8.0"}, "speakers": [
          {"node": "n1", "lane": "192.168.1.1:7946#1", "interfaces": [{"name": "eth0",
           "mac": "02:00:00:00:00:01", "carrier": true, "arp": true, "subnets": ["192.168.1.1/24"]}]},
          {"node": "n2", "lane": "192.168.1.2:7946#1", "interfaces": [{"name": "eth0",
           "mac": "02:00:00:00:00:02", "carrier": true, "arp": true, "subnets": ["192.168.1.2/24"]}]}],
         %s}
        """;
    answers.put("n2", new Answer(200, state.formatted(String.join(",", sections))));
  }

  private int herald(String line) throws IOException {
    Commands commands = new Commands(folder);
    int status = commands.herald((line + " " + cluster.option(folder)).split(" "));
    out = commands.out().replaceAll(" +", " ");
    return status;
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "explain default/web", "doctor"})
  void noSpeakerIsReached_isUnknown_withTheRecordsOfTheApiServer(String command)
      throws IOException {
    assertThat(herald(command)).as(out).isEqualTo(2);
    assertThat(out)
        .contains("unknown", "no route to host")
        .contains("herald-allocator n1 2026-12-27T12:00:00Z", "default/web n1 ServiceL2Status")
        .doesNotContain("0 addresses", "no address", "not announced", "ERROR", "no speaker alloc");

    assertThat(herald(command + " -o json")).as(out).isEqualTo(2);
    JsonObject recorded = Json.child(Json.parse(out), "recorded");
    assertThat(Json.objects(recorded, "leases"))
        .map(one -> Json.text(one, "holder"))
        .containsExactly("n1");
    assertThat(Json.objects(recorded, "announcements"))
        .map(one -> Json.text(one, "node"))
        .contains("n1");
  }

  @Test
  void noSpeakerIsReached_statusAsJson_countsNoAddresses() throws IOException {
    herald("status -o json");
    assertThat(Json.has(Json.parse(out), "addresses")).as(out).isFalse();
    assertThat(Json.objects(Json.parse(out), "nodes"))
        .allMatch(
            node -> Json.text(node, "speaker").equals("unknown") && !Json.has(node, "addresses"));
  }

  @ParameterizedTest
  @CsvSource({"native, native, 0.8.0 (native) 0", "jvm, jvm, 0.8.0 0"})
  void status_showsTheRuntime_ofTheSpeakersThatRespond(String reported, String runtime, String row)
      throws IOException {
    String state = "{\"speaker\": {\"version\": \"%s\", \"runtime\": \"%s\"}}";
    answers.put(
        "n2",
        new Answer(
            200, state.formatted(reported.equals("native") ? "0.8.0-native" : "0.8.0", reported)));

    herald("status");
    assertThat(out).contains(row);
    herald("status -o json");
    assertThat(Json.objects(Json.parse(out), "nodes"))
        .map(node -> Json.text(node, "runtime"))
        .containsExactly("", runtime);
  }

  @Test
  void noSpeakerIsReached_recordsAreForbidden_isStillUnknown() throws IOException {
    cluster.forbid("leases");
    cluster.forbid("servicel2statuses");
    cluster.forbid("nodes");
    assertThat(herald("status")).as(out).isEqualTo(2);
    assertThat(out).contains("n1 unknown");
  }

  /** Only the speakers know which class they serve. */
  @Test
  void noSpeakerIsReached_serviceWithAClass_isNotAttributedToAnotherController()
      throws IOException {
    service("web", "loadBalancerClass: herald", "{}");
    assertThat(herald("explain default/web")).as(out).isEqualTo(2);
    assertThat(out).doesNotContain("another load balancer");
  }

  @Test
  void noSpeakerRuns_isAnOutage() throws IOException {
    for (String node : List.of("n1", "n2")) {
      cluster.put(
          "pods/" + node,
          """
          metadata: {name: %1$s, namespace: herald-system}
          spec: {nodeName: %1$s}
          status: {containerStatuses: [{name: speaker, state: {waiting: {reason: CrashLoopBackOff}}}]}
          """
              .formatted(node));
    }
    for (String command : List.of("status", "explain default/web", "doctor")) {
      assertThat(herald(command)).as(out).isEqualTo(1);
      assertThat(out).contains("CrashLoopBackOff");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "explain default/web", "explain default/new", "doctor"})
  void onlyTheAllocatorAndOwnerIsNotReached_isNotAnOutage(String command) throws IOException {
    service("new", "", "{}");
    n2Says(PLAN.formatted("n1", "n2"), HEARS_N1);

    assertThat(herald(command)).as(out).isEqualTo(2);
    assertThat(out)
        .contains("unknown", "herald-allocator n1")
        .doesNotContain("no speaker", "not announced", "ERROR", "is down", "several versions");
  }

  static List<String> signsOfADeadNode() {
    String standIn = "\"standsInFor\": [\"n1\"]";
    return List.of(
        "\"downNodes\": [\"n1\"]", WITHDRAWN, KUBELET, WITHDRAWN + "," + KUBELET + "," + standIn);
  }

  @ParameterizedTest
  @MethodSource("signsOfADeadNode")
  void deadNode_isReportedAsDown_once(String sign) throws IOException {
    n2Says(ALLOCATES, ANNOUNCES, PLAN.formatted("n2", "n1"), MISSES_N1, sign);
    assertN1IsDown();
  }

  /** The speakers stop reporting a dead node after ten minutes. */
  @Test
  void nodeThatOnlyKubernetesReportsMissing_isReportedAsDown() throws IOException {
    cluster.put(
        "nodes/n1", "metadata: {name: n1}\nstatus: {conditions: [{type: Ready, status: Unknown}]}");
    n2Says(ALLOCATES, ANNOUNCES, PLAN.formatted("n2", "n1"));
    assertN1IsDown();
  }

  private void assertN1IsDown() throws IOException {
    assertThat(herald("status -o json")).as(out).isEqualTo(1);
    assertThat(Json.text(Json.objects(Json.parse(out), "nodes").get(0), "speaker"))
        .isEqualTo("down");
    assertThat(Json.number(Json.objects(Json.parse(out), "nodes").get(0), "problems")).isEqualTo(1);
    assertThat(Json.objects(Json.parse(out), "problems"))
        .map(one -> Json.text(one, "problem"))
        .singleElement()
        .asString()
        .contains("the node is down", "power");

    assertThat(herald("doctor")).as(out).isEqualTo(1);
    assertThat(out)
        .containsOnlyOnce("ERROR")
        .contains("n1: the node is down", "power")
        .doesNotContain("TCP", "several versions");

    assertThat(herald("explain default/web")).as(out).isZero();
    assertThat(out).contains("n2 n1 (down)", "n1 no the node is down");
    herald("explain default/web -o json");
    JsonObject address = Json.objects(Json.parse(out), "addresses").get(0);
    assertThat(Json.texts(address, "standbys")).containsExactly("n1");
    assertThat(Json.texts(address, "down")).containsExactly("n1");
  }

  @Test
  void deadNodeThatWasDeleted_isNotAProblem() throws IOException {
    answers.put("n1", new Answer(200, "{\"speaker\": {\"version\": \"0.8.0\"}}"));
    n2Says(ALLOCATES, WITHDRAWN.replace("n1", "n3"));
    assertThat(herald("status")).as(out).isZero();
  }

  @Test
  void speakerIsMissing_isOneProblem_andItsNodeIsNotDown() throws IOException {
    n2Says(ALLOCATES, PLAN.formatted("n1", "n2"), MISSES_N1, "\"standsInFor\": [\"n1\"]");

    assertThat(herald("status -o json")).as(out).isEqualTo(1);
    assertThat(Json.objects(Json.parse(out), "problems")).hasSize(1);
    assertThat(herald("doctor")).as(out).isEqualTo(1);
    assertThat(out).containsOnlyOnce("ERROR").doesNotContain("is down");
  }
}
