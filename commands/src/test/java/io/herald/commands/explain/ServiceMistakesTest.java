package io.herald.commands.explain;

import static io.herald.commands.Scene.ADVERTISEMENT;
import static io.herald.commands.Scene.POOL;
import static io.herald.commands.Scene.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.explain.ServiceAnswer;
import io.herald.allocator.explain.ServiceExplainer;
import io.herald.commands.Scene;
import io.herald.commands.documents.DocumentException;
import io.herald.commands.documents.DocumentReader;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each common mistake is named with its object, its field and a fix, and its look-alikes are not.
 */
class ServiceMistakesTest {

  private static final String SLICE =
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata:
        name: web-1
        namespace: default
        labels: {kubernetes.io/service-name: web, endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io}
      addressType: IPv4
      endpoints: [{addresses: [10.244.1.2], nodeName: n1, conditions: {ready: true}}]
      ports: [{name: "", port: 8080}]
      """;
  private static final String BGP =
      """
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: tor, namespace: herald-system}
      spec: {myASN: 64512, peerASN: 64513, peerAddress: 192.168.1.254}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: routed, namespace: herald-system}
      """;
  private static final String HEALTHY = String.join("---\n", POOL, ADVERTISEMENT, WEB, SLICE);
  private static final String ROUTED = HEALTHY.replace(ADVERTISEMENT, BGP);
  private static final String PENDING = HEALTHY.replace("{ip: 192.168.1.210}", "");
  private static final String RACK = "spec: {nodeSelectors: [{matchLabels: {rack: a}}]}\n";
  private static final String REQUEST = "metallb.io/loadBalancerIPs: 192.168.1.210";
  private static final String WITHOUT_PORTS = HEALTHY.replace("[{name: \"\", port: 8080}]", "null");

  /** Returns the decisions of a cluster in which these nodes have FRR. */
  private static DecisionPass pass(String objects, Set<String> routers, List<ProbeTarget> refused) {
    return pass(
        objects,
        routers,
        new CheckReport(
            CheckReport.Result.WORKS, CheckReport.KubeProxy.HEALTHY, Map.of(), List.of(), refused));
  }

  private static DecisionPass pass(String objects, Set<String> routers, CheckReport checks) {
    var facts = new Scene().speakers().with(objects).cluster().facts();
    return new AllocatorDecisions(
            new AllocatorDecisions.Facts(
                facts.snapshot(),
                facts.speakers().stream()
                    .map(report -> report.withChecks(Optional.empty(), checks))
                    .toList(),
                facts.plan(),
                Set.of(),
                Optional.of(routers),
                facts.settings()))
        .pass();
  }

  private static DecisionPass pass(String objects) {
    return pass(objects, Set.of("n1"), List.of());
  }

  private static List<String> problems(DecisionPass pass) {
    LastDecision decision = new LastDecision();
    decision.recordPass(Optional.of(pass));
    return decision.problems().stream()
        .map(problem -> problem.code() + ": " + problem.line())
        .toList();
  }

  /** Returns the answer for {@code explain} as it arrives over HTTP. */
  private static ServiceAnswer answer(DecisionPass pass) {
    var answer = ServiceExplainer.explain(pass, new ServiceKey("default", "web")).orElseThrow();
    return Records.read(Json.parse(Records.write(answer).toString()), ServiceAnswer.class);
  }

  private static String ofClass(String objects, String name) {
    return objects.replace("type: LoadBalancer", "type: LoadBalancer, loadBalancerClass: " + name);
  }

  private static String requesting(String spec) {
    return PENDING
        .replace("annotations: {}", "annotations: {" + REQUEST + "}")
        .replace("type: LoadBalancer, clusterIP: 10.96.0.1", spec);
  }

  static List<Arguments> mistakes() {
    return List.of(
        Arguments.of(
            "WrongTargetPort: .*TCP/80.*name in targetPort; set targetPort.*", WITHOUT_PORTS),
        Arguments.of(
            "ServiceIgnored: .*metallb.io/metallb; .*without spec.loadBalancerClass",
            ofClass(PENDING, "metallb.io/metallb")),
        Arguments.of(
            "ServiceIgnored: .*loadBalancerIPs has no effect.*; set spec.type.*",
            requesting("type: ClusterIP")),
        Arguments.of(
            "UnknownAnnotation: the label metallb.io/loadBalancerIPs .*metadata.annotations",
            HEALTHY.replace("annotations: {}", "labels: {" + REQUEST + "}")),
        Arguments.of(
            "RoutedInsideNodeNetwork: .*192.168.1.0/24.*L2Advertisement for IPAddressPool lan.*",
            ROUTED),
        Arguments.of(
            "NotAnnounced: .*spec.nodeSelectors of L2Advertisement lan.*",
            HEALTHY.replace(ADVERTISEMENT, ADVERTISEMENT + RACK)),
        Arguments.of(
            "NotAnnounced: .*spec.nodeSelectors of BGPAdvertisement routed.*",
            ROUTED.replace(BGP, BGP + RACK)),
        Arguments.of(
            "NotAnnounced: .*spec.serviceSelectors of L2Advertisement lan.*",
            HEALTHY.replace(ADVERTISEMENT, ADVERTISEMENT + RACK.replace("node", "service"))),
        Arguments.of(
            "NotAnnounced: .*names ens18, but the nodes have eth0; .*spec.interfaces of L2Advertisement lan",
            HEALTHY.replace(ADVERTISEMENT, ADVERTISEMENT + "spec: {interfaces: [ens18]}\n")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void mistake_isListedOnce_withItsFix(String expected, String objects) {
    assertThat(problems(pass(objects))).singleElement().asString().matches(expected);
  }

  static List<String> intended() {
    return List.of(
        HEALTHY,
        ofClass(PENDING, "example.org/other"),
        ofClass(HEALTHY, "metallb.io/metallb"),
        requesting("clusterIP: None"),
        HEALTHY.replace(
            "annotations: {}", "annotations: {" + REQUEST + "}, labels: {" + REQUEST + "}"),
        WITHOUT_PORTS.replace("nodeName: n1, ", ""),
        HEALTHY + "---\n" + BGP,
        ROUTED.replace("192.168.1.210", "10.99.0.1"));
  }

  @ParameterizedTest(name = "[{index}]")
  @MethodSource("intended")
  void whatCanBeIntended_isNoProblem(String objects) {
    assertThat(problems(pass(objects))).isEmpty();
  }

  @Test
  void peerWithoutFrr_namesTheOptionAndTheHelmValue() {
    assertThat(problems(pass(ROUTED, Set.of(), List.of())))
        .singleElement()
        .asString()
        .contains("bin/install --bgp", "speaker.frr.enabled=true");
  }

  @ParameterizedTest
  @CsvSource({"192.168.1.210, 80, true", "192.168.1.210, 443, false", "192.168.1.211, 80, false"})
  void refusedProbes_countAgainstTheirOwnPort(String address, int port, boolean wrong) {
    var answer =
        answer(
            pass(
                HEALTHY,
                Set.of(),
                List.of(new ProbeTarget(IpAddress.parse(address), port, Set.of()))));

    assertThat(answer.refusesConnections()).isEqualTo(wrong);
    assertThat(answer.problems())
        .hasSize(wrong ? 1 : 0)
        .allMatch(problem -> problem.message().contains("port 8080 of the pods"));
  }

  @Test
  void oneWrongPortOfTwo_isNamed_butTheServiceStillWorks() {
    var answer =
        answer(
            pass(
                HEALTHY
                    .replace("[{port: 80}]", "[{name: a, port: 80}, {name: b, port: 443}]")
                    .replace("name: \"\"", "name: a")));

    assertThat(answer.refusesConnections()).isFalse();
    assertThat(answer.problems())
        .map(Problem::message)
        .singleElement()
        .asString()
        .contains("TCP/443");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ports: [{port: 80, targetPort: 8080}] | ports: [{containerPort: 80}]             | port 8080, but they declare only 80
          ports: [{port: 80, targetPort: http}] | ports: [{containerPort: 80, name: web}]  | spec.ports[0].targetPort
          ports: [{port: 80, targetPort: 8080}] | name: a                                  | which they do not declare
          ports: [{port: 80}]                   | readinessProbe: {httpGet: {port: 3000}}  |
          ports: [{port: 443, targetPort: 8443}] | ports: [{containerPort: 80}]            |
          ports: [{port: 80, targetPort: http}] | ports: [{containerPort: 81, name: http}] |
          ports: [{port: 80, targetPort: 8080}] | readinessProbe: {tcpSocket: {port: 8080}} |
          ports: [{port: 80, targetPort: 80}]   | name: a                                  |
          ports: [{port: 53, protocol: UDP}]    | ports: [{containerPort: 80}]             |
          ports: [{port: 80, protocol: UDP}]    | ports: [{containerPort: 80}]             | correct spec.ports[0].protocol
          loadBalancerSourceRanges: [10.0.0.0/8] | name: a                                 | Only clients in 10.0.0.0/8
          """)
  void explain_hintsAtWhatMayKeepClientsOut(String spec, String container, String expected)
      throws DocumentException {
    var hints =
        ConnectionHints.of(
            tree("spec: {type: LoadBalancer, " + spec + "}"),
            List.of(tree("spec: {containers: [{" + container + "}]}")),
            Set.of(443L));

    assertThat(hints).hasSize(expected == null ? 0 : 1).allMatch(hint -> hint.contains(expected));
  }

  private static JsonObject tree(String yaml) throws DocumentException {
    return DocumentReader.read("test", yaml).get(0).content();
  }

  @Test
  void addressThatStaysOnANodeWhichDoesNotForwardIt_isReportedForItsOwnerOnly() {
    var checks =
        new CheckReport(
            CheckReport.Result.WORKS,
            CheckReport.KubeProxy.HEALTHY,
            Map.of(IpAddress.parse("192.168.1.210"), "other"),
            List.of());

    assertThat(problems(pass(HEALTHY, Set.of(), checks)))
        .singleElement()
        .asString()
        .startsWith("NotForwarded: it answers through other, but not through n");
  }

  @ParameterizedTest
  @CsvSource({"True, 0", "Unknown, 1"})
  void readyConditionThatIsIgnoredBecauseOfAnotherNode_isReported(String ofOther, int warnings) {
    String node =
        "---\n{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {conditions: [{type: Ready, status: '%s'}]}}\n";

    assertThat(
            problems(
                pass(HEALTHY + node.formatted("n1", "Unknown") + node.formatted("old", ofOther))))
        .filteredOn(problem -> problem.startsWith("NodeCheckUndecided"))
        .hasSize(warnings);
  }
}
