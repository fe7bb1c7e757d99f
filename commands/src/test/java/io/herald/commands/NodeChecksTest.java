package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.FakeCluster.Answer;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the commands report about n1 when it fails a check or its speaker is down. */
@Tag("io")
@Tag("slow")
class NodeChecksTest {

  private static final String FAILED =
      """
      "failedNodes": [{"node": "n1", "check": "forwarding", "families": ["%s"],
        "message": "it fails the forwarding check", "fix": "check kube-proxy"}]
      """;
  private static final String N1_FAILS = FAILED.formatted("IPv4");
  private static final String PLAN =
      """
      "plan": {"version": {"term": 1, "sequence": 1}, "assignments": [{"address": "192.168.1.210",
        "epoch": 1, "services": ["default/web"], "candidates": [{"node": "%s"}]}]}
      """;
  private static final String WRITES =
      """
      "problems": [{"code": "%s", "severity": "%s", "subject": "n2", "message": "webhook \\"policy\\" failed", "fix": "check it"}]
      """;
  private static final String ANNOUNCES = "\"announced\": [{\"address\": \"192.168.1.210\"}]";
  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}";

  private final Map<String, String> states = new ConcurrentHashMap<>();
  @TempDir private Path folder;
  private FakeCluster cluster;
  private String out = "";

  @BeforeEach
  void start() throws IOException {
    cluster =
        new FakeCluster(
            (pod, token) ->
                new Answer(states.containsKey(pod) ? 200 : 502, states.getOrDefault(pod, "down")));
    for (String node : List.of("n1", "n2")) {
      cluster.speaker(node, "image: herald", "");
      cluster.put("nodes/" + node, "metadata: {name: %s}".formatted(node));
    }
    String metadata = "metadata: {name: lan, namespace: herald-system}\n";
    cluster.put("ipaddresspools/lan", metadata + "spec: {addresses: [192.168.1.210/32]}");
    cluster.put("l2advertisements/lan", metadata);
    cluster.put(
        "endpointslices/web",
        """
        metadata: {name: web, namespace: default, labels: {kubernetes.io/service-name: web}}
        addressType: IPv4
        endpoints: [{addresses: [10.244.1.2], nodeName: n1, conditions: {ready: true}}]
        """);
    service("Cluster");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void service(String policy) throws IOException {
    cluster.put(
        "services/web",
        """
        metadata: {name: web, namespace: default}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, clusterIPs: [10.96.0.1],
          selector: {app: web}, ports: [{port: 80}], externalTrafficPolicy: %s}
        status: {loadBalancer: {ingress: [{ip: 192.168.1.210}]}}
        """
            .formatted(policy));
  }

  private void says(String node, String... sections) {
    checked(node, "", "", sections);
  }

  private void checked(String node, String forwarding, String kubeProxy, String... sections) {
    states.put(
        node,
        """
        {"speakers": [{"node": "n%1$s", "lane": "192.168.1.%1$s:7946#1",
          "forwarding": "%3$s", "kubeProxy": "%4$s", "interfaces": [
          {"name": "eth0", "mac": "02:00:00:00:00:0%1$s", "carrier": true, "arp": true,
           "subnets": ["192.168.1.%1$s/24"]}]}], %2$s}
        """
            .formatted(node.substring(1), String.join(",", sections), forwarding, kubeProxy));
  }

  private int herald(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add(cluster.option(folder));
    Commands commands = new Commands(folder);
    int status = commands.herald(all.toArray(String[]::new));
    out = commands.out().replaceAll(" +", " ");
    return status;
  }

  @Test
  void forwardingCheckWorksOnNoNode_doctorAdvisesClusterCidr() throws IOException {
    checked("n1", "unknown", "down", PLAN.formatted("n2"));
    checked("n2", "unknown", "down", ALLOCATES, ANNOUNCES, PLAN.formatted("n2"));

    assertThat(herald("doctor")).as(out).isZero();
    assertThat(out).contains("set kube-proxy's clusterCIDR");
  }

  @Test
  void forwardingCheckIsUnknown_statusAndDoctorReportIt_withoutAnAlarm() throws IOException {
    checked("n1", "unknown", "down", PLAN.formatted("n2"));
    checked("n2", "works", "down", ALLOCATES, ANNOUNCES, PLAN.formatted("n2"));

    for (String command : List.of("status", "doctor")) {
      assertThat(herald(command)).as(out).isZero();
      assertThat(out)
          .contains("the forwarding check is unknown for n1,", "works on other nodes")
          .doesNotContain("not healthy", "clusterCIDR");
      herald(command, "--output=json");
      assertThat(out.replaceAll("\\s", "")).contains("\"forwardingUnknown\":[\"n1\"]");
    }
  }

  @Test
  void writesAreRefused_statusAndDoctorQuoteTheServer_andTheServiceIsAnnounced()
      throws IOException {
    says("n1", PLAN.formatted("n2"));
    says(
        "n2",
        "\"allocator\": {\"holding\": false, \"planning\": true}",
        WRITES.formatted("WritesRefused", "error"),
        ANNOUNCES,
        PLAN.formatted("n2"));

    assertThat(herald("status")).as(out).isEqualTo(1);
    assertThat(out)
        .contains(
            "n2 plans, and waits for the Lease", "n2: webhook \"policy\" failed", "Fix: check it");
    assertThat(herald("doctor")).as(out).isEqualTo(1);
    assertThat(out).contains("n2: webhook \"policy\" failed", "no speaker allocates");
    assertThat(herald("explain", "default/web")).as(out).isZero();
  }

  @Test
  void writesAreSlow_doctorOnlyWarns() throws IOException {
    says("n1", PLAN.formatted("n2"));
    says(
        "n2",
        ALLOCATES,
        WRITES.formatted("WritesSlow", "degraded"),
        ANNOUNCES,
        PLAN.formatted("n2"));

    assertThat(herald("doctor")).as(out).isZero();
    assertThat(out).contains("n2: webhook \"policy\" failed");
  }

  @Test
  void kubeProxyIsDownOnOneNode_statusAndDoctorReportIt() throws IOException {
    checked("n1", "works", "down", PLAN.formatted("n2"));
    checked("n2", "works", "healthy", ALLOCATES, ANNOUNCES, PLAN.formatted("n2"));

    assertThat(herald("status")).as(out).isEqualTo(1);
    assertThat(out).contains("n1: its kube-proxy is not healthy");
    assertThat(herald("doctor")).as(out).isZero();
    assertThat(out).contains("n1: its kube-proxy is not healthy");
  }

  @ParameterizedTest
  @CsvSource({
    "works, local-only, remote, true",
    "works, silent, local, true",
    "unknown, local-only, remote, true",
    "unknown, silent, remote, false",
    "works, silent, silent, false",
    "works, local, remote, false",
    "works, remote, silent, false"
  })
  void announcingNodeReachesPodsWorseThanAnother_doctorWarns(
      String forwarding, String throughAnnouncer, String throughOther, boolean warns)
      throws IOException {
    String probes =
        """
        "podProbes": [{"node": "%s", "address": "192.168.1.210", "reach": "%s"}]
        """;
    String plan = PLAN.formatted("n2");
    checked("n1", "works", "healthy", plan, probes.formatted("n2", throughAnnouncer));
    checked(
        "n2",
        forwarding,
        "healthy",
        ALLOCATES,
        ANNOUNCES,
        plan,
        probes.formatted("n1", throughOther));

    assertThat(herald("doctor")).as(out).isZero();
    assertThat(out.contains("n2: its pod network seems broken")).as(out).isEqualTo(warns);
    assertThat(out).doesNotContain("n1: its pod network");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          absent  | true  | an eBPF data plane replaces kube-proxy | false | the eBPF program does not run. Upgrade Herald
          absent  | true  | an eBPF data plane replaces kube-proxy; the eBPF program needs Linux 6.6 | false | On n1, n2, takeovers wait, and moving an address cuts its connections, because the eBPF program needs Linux 6.6. Upgrade the kernel
          absent  | true  | '' | false | These features are off: Skipping dead
          absent  | true  | '' | true  | Cilium may take the packets before the eBPF program
          absent  | false | '' | false | The node rules are off
          healthy | true  | the kernel has no module nft_dup_ipv4 | false | the kernel of n1, n2 has no module
          healthy | true  | the kernel has no module nft_dup_ipv4; the eBPF program needs the capability BPF | false | Give the speakers the capability BPF
          healthy | true  | '' | true  | from n1, n2 come back, so Cilium
          """)
  void limitOfTheCluster_isOneNote_andNoWarning(
      String kubeProxy, boolean enabled, String reason, boolean dropped, String note)
      throws IOException {
    String rings =
        """
        "rings": {"enabled": %s, "problem": "%s", "droppedByCilium": %s}
        """
            .formatted(enabled, reason, dropped);
    checked("n1", "works", kubeProxy, rings, PLAN.formatted("n2"));
    checked("n2", "works", kubeProxy, rings, ALLOCATES, ANNOUNCES, PLAN.formatted("n2"));

    assertThat(herald("doctor", "--strict")).as(out).isZero();
    assertThat(out).containsOnlyOnce("Note:");
    assertThat(out.replaceAll("\\s+", " ")).contains(note);
    assertThat(out.contains("cuts")).isEqualTo(!enabled || dropped || !reason.isEmpty());
  }

  @Test
  void failedNodeWhoseSpeakerIsSilent_isReportedByEveryCommand() throws IOException {
    says("n2", ALLOCATES, ANNOUNCES, PLAN.formatted("n2"), N1_FAILS);

    assertThat(herald("status")).as(out).isEqualTo(1);
    assertThat(out).contains("n1: it fails the forwarding check", "Fix: check kube-proxy");
    assertThat(herald("doctor")).as(out).isEqualTo(1);
    assertThat(out).contains("n1: it fails the forwarding check", "Fix: check kube-proxy");
    assertThat(herald("explain", "default/web")).as(out).isZero();
    assertThat(out).contains("n1 no it fails the forwarding check; check kube-proxy", "n2 yes");
  }

  @Test
  void statusAsJson_listsANodeOnce_andCountsItsProblem() throws IOException {
    says("n1", N1_FAILS);
    says("n2", ALLOCATES, N1_FAILS);

    assertThat(herald("status", "-o", "json")).as(out).isEqualTo(1);
    JsonObject status = Json.parse(out);
    assertThat(Json.objects(status, "failedNodes"))
        .isEqualTo(Json.objects(Json.parse("{" + N1_FAILS + "}"), "failedNodes"));
    assertThat(Json.objects(status, "nodes"))
        .map(node -> Json.number(node, "problems"))
        .containsExactly(1, 0);
  }

  @Test
  void olderSpeakers_withoutTheSection_haveNoFailures() throws IOException {
    says("n1", ANNOUNCES);
    says("n2", ALLOCATES);

    assertThat(herald("status", "-o", "json")).as(out).isZero();
    assertThat(out).contains("\"failedNodes\": []");
    assertThat(herald("explain", "default/web")).as(out).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | TCP | true  | may probe its pods .* at any time, because it has the annotation
          maybe | TCP | true  | only for this command, and while its clients get no answer .* set the annotation herald.io/probe: "false"
          false | TCP | false | does not probe its pods, because it has the annotation
          true  | UDP | false | does not probe its pods, because it has no TCP port
          never | TCP | true  | default/web: the annotation herald.io/probe has no effect.*\\s+Fix: write "true" or "false"
          """)
  void explain_saysWhetherTheServiceIsProbed(
      String value, String protocol, boolean probed, String expected) throws IOException {
    cluster.put(
        "services/web",
        """
        metadata: {name: web, namespace: default, annotations: {herald.io/probe: "%s"}}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80, protocol: %s}]}
        status: {loadBalancer: {ingress: [{ip: 192.168.1.210}]}}
        """
            .formatted(value, protocol));
    says("n1", ANNOUNCES);
    says("n2", ALLOCATES, PLAN.formatted("n1"));

    assertThat(herald("explain", "default/web")).as(out).isZero();
    assertThat(out).containsPattern(expected);
    herald("explain", "default/web", "-o", "json");
    assertThat(out).contains("\"probed\": " + probed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          NONE           | ACCEPTED | ACCEPTED | 0 | is announced at 192.168.1.210 by n1\\sTested .* port 80 accepts connections .so does node port 30080
          NONE           | ACCEPTED | SILENT   | 0 | is announced .*\\s.*but node port 30080 stays silent
          NONE           | SILENT   | SILENT   | 1 | does not answer at 192.168.1.210, which n1 announces: .* forward chain of the firewall on n1
          NONE           | SILENT   | ACCEPTED | 1 | does not answer .* the pods work, so check on n1 that kube-proxy
          NONE           | REFUSED  | REFUSED  | 1 | refuses connections .* set targetPort
          PROBES_DROPPED | SILENT   | SILENT   | 0 | is announced .*\\sWhether 192.168.1.210 answers is unknown: the test got no answer through n1
          NO_CLIENT_FAILS | SILENT  | SILENT   | 0 | is announced .*\\s.* unknown: .* seen no client fail. If a client .* forward chain of the firewall on n1
          OTHER_SUBNET   | SILENT   | SILENT   | 0 | is announced .*\\s.* unknown: .* from outside the address
          FROM_LATER     | SILENT   | SILENT   | 0 | is announced .*\\s.* unknown: no other speaker has run the test
          """)
  void explain_beginsWithTheResultOfItsTest(
      String obstacle, String result, String atNodePort, int status, String start)
      throws IOException {
    String test =
        """
        "test": {"obstacle": "%s", "node": "n1", "ports": [
          {"port": 80, "result": "%s", "nodePort": 30080, "nodePortResult": "%s"}]}
        """;
    says("n1", ANNOUNCES);
    says("n2", ALLOCATES, PLAN.formatted("n1"), test.formatted(obstacle, result, atNodePort));

    assertThat(herald("explain", "default/web")).as(out).isEqualTo(status);
    assertThat(out).containsPattern("^default/web " + start);
    assertThat(herald("explain", "default/web", "-o", "json")).isEqualTo(status);
    assertThat(Json.text(Json.objects(Json.parse(out), "tests").get(0), "address"))
        .isEqualTo("192.168.1.210");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                       | false | SILENT   | 0 | unknown: .* the NetworkPolicy lan may admit
          {podSelector: {matchLabels: {app: web}}} | false | SILENT   | 0 | unknown: .* the NetworkPolicy lan may admit
          {podSelector: {matchLabels: {tier: a}}}  | false | SILENT   | 0 | unknown: .* the NetworkPolicy lan may admit
          {podSelector: {matchLabels: {app: db}}}  | false | SILENT   | 1 | forward chain of the firewall on n1
          {policyTypes: [Egress]}                  | false | SILENT   | 1 | forward chain of the firewall on n1
          {}                                       | true  | SILENT   | 1 | its clients get no answer either; .* forward chain of the firewall on n1
          {}                                       | false | ACCEPTED | 1 | the pods work
          forbidden                                | false | SILENT   | 0 | unknown: .* policies cannot be listed
          cilium in default                        | false | SILENT   | 0 | unknown: .* ciliumnetworkpolicies.cilium.io may admit
          cilium in shop                           | false | SILENT   | 1 | forward chain of the firewall on n1
          """)
  void explain_aPolicyMayDropOnlyTheTest_failsOnlyWithOtherEvidence(
      String policy, boolean clientsFail, String atNodePort, int status, String pattern)
      throws IOException {
    if (policy.equals("forbidden")) {
      cluster.forbid("networkpolicies");
    } else if (policy.startsWith("cilium in ")) {
      cluster.put("/apis/cilium.io", "versions: [{groupVersion: cilium.io/v2}]");
      cluster.put(
          "ciliumnetworkpolicies/lan",
          "metadata: {namespace: %s}".formatted(policy.replace("cilium in ", "")));
    } else {
      cluster.put("networkpolicies/lan", "metadata: {name: lan}\nspec: " + policy);
    }
    String test =
        """
        "test": {"obstacle": "NONE", "node": "n1", "clientsFail": %s, "ports": [
          {"port": 80, "result": "SILENT", "nodePort": 30080, "nodePortResult": "%s"}]}
        """;
    says("n1", ANNOUNCES);
    says("n2", ALLOCATES, PLAN.formatted("n1"), test.formatted(clientsFail, atNodePort));

    assertThat(herald("explain", "default/web")).as(out).isEqualTo(status);
    assertThat(out).containsPattern(pattern);
  }

  @Test
  void explain_noNodeRunsFrr_wordsTheFixForTheInstallation() throws IOException {
    String metadata = "metadata: {name: lan, namespace: herald-system}\n";
    cluster.put("l2advertisements/lan", metadata + "spec: {ipAddressPools: [other]}");
    cluster.put("bgpadvertisements/lan", metadata);
    cluster.put(
        "bgppeers/lan", metadata + "spec: {myASN: 1, peerASN: 2, peerAddress: 192.168.1.9}");
    cluster.put(
        "daemonsets/speaker",
        "metadata: {name: speaker, namespace: herald-system, annotations: {meta.helm.sh/release-name: lb}}");
    says("n1", PLAN.formatted("n1"));
    says("n2", ALLOCATES, PLAN.formatted("n1"));

    assertThat(herald("explain", "default/web")).as(out).isEqualTo(1);
    assertThat(out.lines().findFirst().orElseThrow())
        .contains("speakers: set the Helm value speaker.frr.enabled=true", "release lb manages");
    assertThat(out).doesNotContain("bin/install");
  }

  @Test
  void explain_failureOfTheOtherFamily_doesNotCount() throws IOException {
    says("n1", ANNOUNCES, FAILED.formatted("IPv6"));
    says("n2", ALLOCATES, PLAN.formatted("n1"));

    assertThat(herald("explain", "default/web")).as(out).isZero();
    assertThat(out).contains("n1 yes");
  }

  @Test
  void explain_failedNodeStillAnswers_isNotAnnounced() throws IOException {
    says("n1", ANNOUNCES);
    says("n2", ALLOCATES, PLAN.formatted("n1"), N1_FAILS);

    assertThat(herald("explain", "default/web", "-o", "json")).as(out).isEqualTo(1);
    assertThat(Json.text(Json.parse(out), "cause")).isEqualTo("NodeCheckFailed");
    assertThat(Json.text(Json.parse(out), "message")).endsWith("n1: it fails the forwarding check");
    assertThat(Json.text(Json.parse(out), "fix")).isEqualTo("check kube-proxy");
  }

  @Test
  void explain_onlyNodeWithAPodFails_namesTheCheck() throws IOException {
    service("Local");
    says("n2", ALLOCATES, N1_FAILS);

    assertThat(herald("explain", "default/web")).as(out).isEqualTo(1);
    assertThat(out.lines().findFirst().orElseThrow())
        .contains("is not announced", "n1: it fails the forwarding check");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Cluster", "Local"})
  void explain_speakerIsAway_namesTheStandInsAsStatusDoes(String policy) throws IOException {
    service(policy);
    says("n2", ALLOCATES, PLAN.formatted("n1"), "\"standsInFor\": [\"n1\"]");
    String standIn = "its speaker is missing; n2 answers for its addresses until it is back";

    herald("status");
    assertThat(out).contains(standIn);
    assertThat(herald("explain", "default/web")).as(out).isZero();
    assertThat(out).startsWith("default/web is announced at 192.168.1.210; n1: " + standIn);
  }

  @Test
  void namedTargetPortThatNoPodHas_failsExplain_andIsAWarningOfCheck() throws IOException {
    says("n1", PLAN.formatted("n2"));
    says("n2", ALLOCATES, ANNOUNCES, PLAN.formatted("n2"));
    cluster.put(
        "endpointslices/web",
        """
        metadata: {name: web, namespace: default, labels: {kubernetes.io/service-name: web,
          endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io}}
        addressType: IPv4
        endpoints: [{addresses: [10.244.1.2], nodeName: n1, conditions: {ready: true}}]
        """);

    assertThat(herald("explain", "default/web")).as(out).isEqualTo(1);
    assertThat(out).contains("is not announced", "[WrongTargetPort]", "Fix: set targetPort");
    assertThat(herald("check")).as(out).isZero();
    assertThat(out).contains("WARNING Service default/web: spec.ports: its port TCP/80");
  }

  @Test
  void missingInterfaceThatTheSpeakersRecorded_isAWarningOfCheck() throws IOException {
    cluster.put(
        "services/web",
        """
        metadata: {name: web, namespace: default}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}
        status: {loadBalancer: {ingress: [{ip: 192.168.1.210}]}, conditions: [
          {type: Announced, status: "False", reason: NoSuchInterface, message: "a; no ens18; correct it"}]}
        """);

    assertThat(herald("check")).as(out).isZero();
    assertThat(out).contains("Service default/web: a; no ens18\n Fix: correct it");
  }
}
