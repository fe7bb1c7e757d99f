package io.herald.commands.explain;

import static io.herald.commands.Scene.ADVERTISEMENT;
import static io.herald.commands.Scene.POOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.commands.Scene;
import io.herald.commands.doctor.DoctorChecks;
import io.herald.commands.doctor.DoctorChecksTest;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.Service;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The diagnosis names every cause of {@code <pending>} and of an unanswered address. */
class DiagnosisTest {
  private static final String PREFERRED = "it is preferred, because all pods are there";

  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: %s, namespace: default, annotations: {%s}}
      spec: {%s, clusterIP: 10.96.0.1, clusterIPs: [10.96.0.1], ports: [{port: 80}]}
      status: {loadBalancer: {ingress: [%s]}}
      """;

  private static final String TYPE = "type: LoadBalancer";
  private static final String ADDRESS = "{ip: 192.168.1.210}";
  private static final String ENDPOINTS =
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata: {name: web-1, namespace: default, labels: {kubernetes.io/service-name: web}}
      addressType: IPv4
      endpoints: [{addresses: [10.244.1.2], nodeName: %s, conditions: {ready: true}}]
      """;
  private static final String ON_N1 = ENDPOINTS.formatted("n1");

  private static String web(String annotations, String spec, String ingress) {
    return SERVICE.formatted("web", annotations, spec, ingress);
  }

  private static String pending(String annotations, String spec) {
    return web(annotations, spec, "");
  }

  private static Scene scene(String... objects) {
    return new Scene().speakers().with(objects);
  }

  static List<Arguments> pending() {
    String plain = pending("", TYPE);
    String holder = SERVICE.formatted("other", "", TYPE, ADDRESS);
    return List.of(
        Arguments.of("NotLoadBalancer", scene(POOL, pending("", "type: ClusterIP"))),
        Arguments.of(
            "OtherLoadBalancerClass", scene(POOL, pending("", TYPE + ", loadBalancerClass: a/b"))),
        Arguments.of("NoSpeaker", new Scene().with(POOL, plain)),
        Arguments.of("NoAllocator", new Scene().with(POOL, plain).speaker("n1", "")),
        Arguments.of("NoPool", scene(plain)),
        Arguments.of(
            "InvalidConfiguration", scene(POOL.replace("210/32", "0/33"), ADVERTISEMENT, plain)),
        Arguments.of("PoolFull", scene(POOL, holder, plain)),
        Arguments.of(
            "NoPoolForService",
            scene(POOL.replace("spec: {", "spec: {autoAssign: false, "), plain)),
        Arguments.of("UnknownPool", scene(POOL, pending("metallb.io/address-pool: wan", TYPE))),
        Arguments.of("WrongFamily", scene(POOL, plain.replace("10.96.0.1", "\"fd00::1\""))),
        Arguments.of(
            "WrongFamily", scene(POOL, pending("", TYPE + ", loadBalancerIP: \"fd01::1\""))),
        Arguments.of(
            "AddressOutsidePools", scene(POOL, pending("", TYPE + ", loadBalancerIP: 10.0.0.1"))),
        Arguments.of(
            "AddressNotShared",
            scene(POOL, holder, pending("", TYPE + ", loadBalancerIP: 192.168.1.210"))),
        Arguments.of(
            "ImpossibleRequest", scene(POOL, pending("", TYPE + ", loadBalancerIP: nonsense"))),
        Arguments.of("Pending", scene(POOL, plain)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pending")
  void serviceWithoutAddress_hasTheCauseAndAFix(String cause, Scene scene) {
    Diagnosis diagnosis = scene.diagnosis();

    assertThat(diagnosis.cause()).as(diagnosis.line()).isEqualTo(cause);
    assertThat(diagnosis.message()).startsWith("default/web ");
    assertThat(diagnosis.fix()).isNotEmpty();
    assertThat(diagnosis.isAnnounced()).isFalse();
  }

  static List<Arguments> unanswered() {
    String web = web("", TYPE, ADDRESS);
    String local = web("", TYPE + ", externalTrafficPolicy: Local", ADDRESS);
    String excluded = "node.kubernetes.io/exclude-from-external-load-balancers: ''";
    String rackA = "spec: {nodeSelectors: [{matchLabels: {rack: a}}]}\n";
    return List.of(
        Arguments.of("NoMatchingAdvertisement", scene(POOL, web, ON_N1)),
        Arguments.of("NoEndpoints", scene(POOL, ADVERTISEMENT, web)),
        Arguments.of("NoNodeSelected", scene(POOL, ADVERTISEMENT + rackA, web, ON_N1)),
        Arguments.of(
            "NoLocalEndpoint", scene(POOL, ADVERTISEMENT, local, ENDPOINTS.formatted("n3"))),
        Arguments.of(
            "NodesExcluded",
            scene(POOL, ADVERTISEMENT, web, ON_N1).labelled(excluded).honouringExclusionStrictly()),
        Arguments.of("NoSpeaker", new Scene().with(POOL, ADVERTISEMENT, web, ON_N1)),
        Arguments.of("NobodyAnswers", scene(POOL, ADVERTISEMENT, web, ON_N1)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unanswered")
  void unansweredAddress_hasTheCauseAndAFix(String cause, Scene scene) {
    Diagnosis diagnosis = scene.diagnosis();

    assertThat(diagnosis.cause()).as(diagnosis.line()).isEqualTo(cause);
    assertThat(diagnosis.message()).startsWith("default/web is not announced: ");
    assertThat(diagnosis.fix()).isNotEmpty();
  }

  @Test
  void onlyPodOnANodeWhoseSpeakerHasNotJoined_namesThatNode() {
    String local = web("", TYPE + ", externalTrafficPolicy: Local", ADDRESS);
    Scene scene =
        new Scene()
            .speaker("n1", "\"allocator\": {\"holding\": true}")
            .nonMember("n2")
            .with(POOL, ADVERTISEMENT, local, ENDPOINTS.formatted("n2"));
    AllocatorDecisions cluster = scene.cluster();
    Service web = cluster.facts().snapshot().services().values().iterator().next();

    assertThat(scene.diagnosis().cause()).isEqualTo("NoLocalEndpoint");
    assertThat(scene.diagnosis().line())
        .contains("n2: an endpoint serves there, but it has no working speaker", "doctor");
    assertThat(NodeEligibility.of(web, scene.answer(), scene.asked()))
        .contains(
            new ServiceAnswer.Eligibility(
                "n2", "no", "its speaker has not joined the other speakers"));
  }

  private static final String ON_REQUEST = "herald.io/announce-foreign: 'true'";

  static List<Arguments> foreign() {
    String external = "type: ClusterIP, externalIPs: [%s]";
    String gateway = TYPE + ", loadBalancerClass: a/b";
    return List.of(
        Arguments.of("Announced", web(ON_REQUEST, external.formatted("192.168.1.210"), "")),
        Arguments.of("Announced", web(ON_REQUEST, gateway, ADDRESS)),
        Arguments.of("OtherLoadBalancerClass", web("", gateway, ADDRESS)),
        Arguments.of("OtherLoadBalancerClass", web(ON_REQUEST, gateway, "")),
        Arguments.of("NotLoadBalancer", web("", external.formatted("192.168.1.210"), "")),
        Arguments.of("ForeignAddressRefused", web(ON_REQUEST, external.formatted("192.0.2.1"), "")),
        Arguments.of(
            "ForeignAddressRefused",
            web(ON_REQUEST, TYPE + ", externalIPs: [192.0.2.1]", ADDRESS)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("foreign")
  void foreignAddress_isAnnouncedOnRequest(String cause, String service) {
    Diagnosis diagnosis =
        scene(
                POOL.replace(
                    "herald-system}",
                    "herald-system, annotations: {herald.io/allow-foreign-addresses: default}}"),
                ADVERTISEMENT,
                service,
                ON_N1)
            .speaker("n3", "\"announced\": [{\"address\": \"192.168.1.210\"}]")
            .diagnosis();

    assertThat(diagnosis.cause()).as(diagnosis.line()).isEqualTo(cause);
  }

  @Test
  void externalIps_areExplained() {
    assertThat(Diagnosis.ofExternalIps(Json.parse("{\"spec\": {}}"))).isEmpty();
    assertThat(
            Diagnosis.ofExternalIps(
                Json.parse(
                    "{\"metadata\": {\"annotations\": {\"herald.io/announce-foreign\": \"true\"}},"
                        + " \"spec\": {\"externalIPs\": [\"10.0.0.1\"]}}")))
        .as("they are announced, or the diagnosis says why not")
        .isEmpty();
    assertThat(
            Diagnosis.ofExternalIps(
                Json.parse("{\"spec\": {\"externalIPs\": [\"10.0.0.1\", \"10.0.0.2\"]}}")))
        .hasValueSatisfying(
            text ->
                assertThat(text)
                    .contains(
                        "10.0.0.1, 10.0.0.2",
                        "metallb.io/loadBalancerIPs",
                        "herald.io/announce-foreign"));
  }

  /** The reason that is reported against every node, while the speaker of n2 is silent. */
  static List<Arguments> againstNodes() {
    String web = web("", TYPE, ADDRESS);
    String rackA = "spec: {nodeSelectors: [{matchLabels: {rack: a}}]}\n";
    return List.of(
        Arguments.of(PREFERRED, List.of(POOL, ADVERTISEMENT, web, ON_N1)),
        Arguments.of("no endpoint of default/web serves", List.of(POOL, ADVERTISEMENT, web)),
        Arguments.of(
            "no L2Advertisement covers pool lan for default/web", List.of(POOL, web, ON_N1)),
        Arguments.of(
            "no matching L2Advertisement selects it",
            List.of(POOL, ADVERTISEMENT + rackA, web, ON_N1)));
  }

  @ParameterizedTest(name = "against: {0}")
  @MethodSource("againstNodes")
  void everyNode_hasTheCorrectReason(String reason, List<String> objects) {
    Scene scene = new Scene().speaker("n1", "").with(objects.toArray(String[]::new));
    AllocatorDecisions cluster = scene.cluster();
    Service web = cluster.facts().snapshot().services().values().iterator().next();

    assertThat(NodeEligibility.of(web, scene.answer(), scene.asked()))
        .containsExactly(
            new ServiceAnswer.Eligibility("n1", reason.equals(PREFERRED) ? "yes" : "no", reason),
            new ServiceAnswer.Eligibility("n2", "no", "it has no speaker"));
  }

  /** The pod is on n1. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "'trafficDistribution: PreferSameNode', n1, false",
    "'trafficDistribution: PreferSameNode', n2, true",
    "'trafficDistribution: PreferSameNode, externalTrafficPolicy: Local', n2, false",
    "'trafficDistribution: PreferClose', n2, false",
  })
  void nodeWithoutAPod_lacksLocalPods_whenTheSameNodeIsPreferred(
      String wish, String node, boolean far) {
    Scene scene = scene(POOL, ADVERTISEMENT, web("", TYPE + ", " + wish, ADDRESS), ON_N1);

    assertThat(
            scene.answer().nodes().stream()
                .anyMatch(
                    eligibility ->
                        eligibility.node().equals(node)
                            && eligibility.may().equals("if no other can")))
        .isEqualTo(far);
  }

  @Test
  void announcedService_isHealthy() {
    Scene scene =
        scene(POOL, ADVERTISEMENT, web("", TYPE, ADDRESS), ON_N1)
            .speaker("n3", "\"announced\": [{\"address\": \"192.168.1.210\"}]");

    assertThat(scene.diagnosis().isAnnounced()).as(scene.diagnosis().line()).isTrue();
    assertThat(scene.diagnosis().line())
        .isEqualTo("default/web is announced at 192.168.1.210 by n3");
  }

  /** Without a response no address is known, so none may be reported as nonexistent. */
  @Test
  void speakersThatDoNotRespond_areReportedWithTheReason() throws Exception {
    SpeakerView silent = SpeakerView.failed(Scene.pod("n1", ""), "connection refused");

    assertThatThrownBy(() -> new Speakers(List.of(silent)).requireAnswer())
        .hasMessage("no speaker answers; n1: connection refused");
    assertThatThrownBy(() -> new Speakers(List.of()).requireAnswer())
        .hasMessage("no speaker runs in this cluster");
    Speakers one = new Speakers(List.of(silent, Scene.view("n2", "")));
    assertThat(one.requireAnswer()).isSameAs(one);
  }

  /** A speaker may know none of the current fields, or report different content in them. */
  @Test
  void speakersOfOtherReleases_breakNothing() {
    SpeakerView odd =
        Scene.answered(
            Scene.pod("n1", ""),
            "{\"plan\": [], \"speakers\": {\"a\": 1}, \"allocator\": null, \"wire\": 7}");
    Speakers speakers = new Speakers(List.of(odd));

    assertThat(speakers.plan().assignments()).isEmpty();
    assertThat(speakers.reports()).isEmpty();
    assertThat(speakers.allocator()).isEmpty();
    assertThat(odd.version()).isEqualTo("1.0");
    assertThat(DoctorChecks.findings(DoctorChecksTest.evidence(odd)))
        .extracting(Problem::message)
        .containsExactly("no speaker allocates: new Services get no address");
  }
}
