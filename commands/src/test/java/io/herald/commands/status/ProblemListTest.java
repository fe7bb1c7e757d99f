package io.herald.commands.status;

import static io.herald.commands.Scene.ADVERTISEMENT;
import static io.herald.commands.Scene.ENDPOINTS;
import static io.herald.commands.Scene.POOL;
import static io.herald.commands.Scene.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.explain.ProblemEvents;
import io.herald.commands.Scene;
import io.herald.model.api.Event;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.Node;
import io.herald.view.ClusterProblems;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The way of a problem from the part that notices it to the list that the commands and the page
 * show.
 */
class ProblemListTest {

  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}";

  private static DecisionPass pass(String... objects) {
    String plan =
        """
        "plan": {"version": {"term": 1}, "assignments": [
          {"address": "192.168.1.210", "epoch": 1, "services": ["default/web"], "candidates": [{"node": "n1"}]},
          {"address": "10.50.0.10", "epoch": 1, "services": ["default/web"], "candidates": [{"node": "n1"}]}]}
        """;
    return new Scene().speaker("n1", plan).with(objects).cluster().pass();
  }

  private static String state(LastDecision decision) {
    return ALLOCATES + ", \"problems\": " + Records.write(Problem.summarize(decision.problems()));
  }

  private static List<String> list(SpeakerView... views) {
    return ClusterProblems.of(new Speakers(List.of(views))).stream()
        .map(problem -> problem.severity() + " " + problem.code() + " " + problem.subject())
        .toList();
  }

  static List<Arguments> mistakes() {
    String failed = "status: {conditions: [{type: %s, status: 'False', message: why}], ";
    String all = String.join("---\n", POOL, ADVERTISEMENT, WEB, ENDPOINTS);
    return List.of(
        Arguments.of("", all),
        Arguments.of(
            "warning NoEndpoints Service default/web", all.replace("ready: true", "ready: false")),
        Arguments.of(
            "warning OutsideNodeNetworks Service default/web",
            all.replace("192.168.1.210", "10.50.0.10")),
        Arguments.of(
            "warning UnknownAnnotation Service default/web",
            all.replace("annotations: {}", "annotations: {metallb.io/adress-pool: lan}")),
        Arguments.of(
            "warning UnknownNode Service default/web",
            all.replace("annotations: {}", "annotations: {herald.io/preferred-node: n-1}")),
        Arguments.of(
            "warning NotSpread Service default/web",
            all.replace("status: {", failed.formatted("Spread"))),
        Arguments.of(
            "warning NoVirtualMAC Service default/web",
            all.replace("status: {", failed.formatted("VirtualMAC"))),
        Arguments.of(
            "warning GatewayProblem n1",
            all.replaceFirst(
                "herald-system}",
                "herald-system, annotations: {herald.io/gateway: 192.168.1.254}}")),
        Arguments.of(
            "error NoAddress Service default/web",
            all.replace("annotations: {}", "annotations: {metallb.io/address-pool: wan}")),
        Arguments.of(
            "error NotAnnounced Service default/web",
            all.replace(ADVERTISEMENT, ADVERTISEMENT + "spec: {interfaces: [eth9]}\n")),
        Arguments.of(
            "error InvalidConfiguration IPAddressPool herald-system/lan",
            all.replace("/32", "/33")));
  }

  @ParameterizedTest(name = "[{index}] {0}")
  @MethodSource("mistakes")
  void mistake_isListedOnce(String expected, String objects) {
    DecisionPass pass = pass(objects);
    LastDecision decision = new LastDecision();
    decision.recordPass(Optional.of(pass));
    decision.recordConfiguration(pass.input().snapshot().problems());

    assertThat(String.join(", ", list(Scene.view("n1", state(decision))))).isEqualTo(expected);
  }

  @Test
  void problemOfAService_becomesOneEvent_whenItHasLasted() {
    DecisionPass pass = pass(POOL, ADVERTISEMENT, WEB);
    List<Event> published = new ArrayList<>();
    ProblemEvents events = new ProblemEvents(published::add);

    events.update(pass, 0);
    assertThat(published).isEmpty();
    events.update(pass, Duration.ofSeconds(30).toNanos());
    events.update(pass, Duration.ofSeconds(35).toNanos());

    assertThat(published).map(Event::reason).containsExactly("NoEndpoints");
  }

  @Test
  void twoProblemsWithOneCode_becomeTwoEvents() {
    DecisionPass pass =
        pass(
            POOL,
            ADVERTISEMENT,
            ENDPOINTS,
            WEB.replace(
                "annotations: {}",
                "annotations: {metallb.io/adress-pool: lan, herald.io/spred: 'true'}"));
    List<Event> published = new ArrayList<>();
    ProblemEvents events = new ProblemEvents(published::add);

    events.update(pass, 0);
    events.update(pass, Duration.ofSeconds(30).toNanos());

    assertThat(published)
        .map(Event::reason)
        .containsExactly("UnknownAnnotation", "UnknownAnnotation");
  }

  @Test
  void rebootedNodeWhoseSpeakerWaits_isNotReportedAsDown() {
    var pod =
        SpeakerPod.of(
            Json.parse(
                """
        {"metadata": {"namespace": "herald-system", "name": "speaker-n2"}, "spec": {"nodeName": "n2"},
         "status": {"containerStatuses": [{"name": "speaker", "ready": false, "state": {"running": {}}}]}}
        """));
    var views =
        List.of(
            Scene.view(
                "n1",
                ALLOCATES
                    + ", \"downNodes\": [\"n2\"], \"deadNodes\": [{\"node\": \"n2\"}], \"peers\": [{\"node\": \"n2\", \"status\": \"suspected\"}]"),
            SpeakerView.failed(pod, "refused"));

    assertThat(ClusterProblems.of(new Speakers(views, Map.of("n1", "True", "n2", "True"))))
        .singleElement()
        .satisfies(
            problem ->
                assertThat(problem.line())
                    .contains("has started", "clock", "read that pod's logs"));
  }

  @Test
  void nodeThatAnswersOnlyOnTheLan_namesItsInternalIp() {
    String report =
        """
        {"node": "%s", "lane": "100.64.0.%2$s:7946#1", "interfaces": [
          {"name": "eth0", "mac": "02:00:00:00:00:0%2$s", "carrier": true, "arp": true, "subnets": ["192.168.1.%2$s/24"]}]}
        """;
    var n1 =
        Scene.answered(
            Scene.pod("n1", ""),
            "{%s, \"standsInFor\": [\"n2\"], \"speakers\": [%s, %s]}"
                .formatted(ALLOCATES, report.formatted("n1", 1), report.formatted("n2", 2)));

    assertThat(
            ClusterProblems.of(
                new Speakers(
                    List.of(n1, SpeakerView.failed(Scene.pod("n2", ""), "no answer in time")))))
        .singleElement()
        .satisfies(
            problem ->
                assertThat(problem.line())
                    .contains("nothing answers at its InternalIP 100.64.0.2", "VPN"));
  }

  @ParameterizedTest
  @CsvSource({
    "192.168.1.1, 192.168.1.2, NodeDown",
    "192.168.1.1, 192.168.1.77, NodeAddressChanged",
    "10.0.0.1, 10.0.0.2, NodeDown"
  })
  void missingSpeaker_isExplainedByANewAddressOfItsNode(String first, String second, String code) {
    LastDecision decision = new LastDecision();
    decision.recordSpeakers(
        Map.of("n1", node("n1", first), "n2", node("n2", second)),
        new Scene().speakers().asked().reports(),
        Set.of("n2"));

    assertThat(list(Scene.view("n1", state(decision) + ", \"downNodes\": [\"n2\"]")))
        .containsExactly("error " + code + " n2");
  }

  private static Node node(String name, String address) {
    return new Node(name, Map.of(), false, false, Set.of(IpAddress.parse(address)));
  }

  @Test
  void nodeThatDropsHeartbeats_isNamedInsteadOfTheHealthyOne() {
    String deaf =
        """
        "standsInFor": ["n1"], "peers": [{"node": "n1", "status": "suspected", "watched": true, "listed": true}]
        """;

    assertThat(list(Scene.view("n1", ALLOCATES), Scene.view("n2", deaf)))
        .containsExactly("error PortBlocked n2");
  }

  @ParameterizedTest
  @CsvSource({
    "10, 0, ContainerCreating, ''",
    "10, 0, ErrImagePull, warning",
    "600, 0, ContainerCreating, error",
    "10, 1, CrashLoopBackOff, error"
  })
  void allocatorsPodIsNew_isNoProblem_unlessItIsStuck(
      int age, int restarts, String reason, String severity) {
    SpeakerPod pod =
        SpeakerPod.of(
            Json.parse(
                """
                {"metadata": {"namespace": "herald-system", "creationTimestamp": "%s"}, "spec": {"nodeName": "n2"},
                 "status": {"containerStatuses": [{"name": "speaker", "restartCount": %d, "state": {"waiting": {"reason": "%s"}}}]}}
                """
                    .formatted(Instant.now().minusSeconds(age), restarts, reason)));

    assertThat(list(Scene.view("n1", "\"standsInFor\": [\"n2\"]"), SpeakerView.failed(pod, reason)))
        .isEqualTo(
            severity.isEmpty()
                ? List.of()
                : List.of(severity + " SpeakerDown n2", severity + " NoAllocator cluster"));
  }

  /** The page knows no pods, and a crashed speaker soon leaves the list of members. */
  @ParameterizedTest
  @CsvSource({"n2, ''", "other, error SpeakerDown n2"})
  void withoutPods_theSpeakersTellAnUpdateFromAFailure(String replaced, String expected) {
    String state =
        "{%s, \"standsInFor\": [\"n2\"], \"replacedSpeakers\": [\"%s\"]}"
            .formatted(ALLOCATES, replaced);
    SpeakerView view = Scene.answered(SpeakerPod.running("n1", 8558, true), state);

    assertThat(String.join(", ", list(view))).isEqualTo(expected);
  }

  @Test
  void severalStandbysTookOverTooEarly_eachFormerOwnerIsListedOnce() {
    String takeover =
        "{\"code\": \"PrematureTakeover\", \"severity\": \"warning\", \"subject\": \"%s\", \"message\": \"%s\"}";
    String first = takeover.formatted("n3", "a") + ", " + takeover.formatted("n4", "b");

    assertThat(
            list(
                Scene.view("n1", ALLOCATES + ", \"problems\": [" + first + "]"),
                Scene.view("n2", "\"problems\": [" + takeover.formatted("n3", "c") + "]")))
        .filteredOn(problem -> problem.contains("PrematureTakeover"))
        .containsExactly("warning PrematureTakeover n3", "warning PrematureTakeover n4");
  }

  @Test
  void manyProblemsOfOneKind_areSummarized() {
    List<Problem> all =
        IntStream.range(0, 10_000)
            .mapToObj(i -> Problem.error(ProblemCode.NO_ADDRESS, "s" + i, "", ""))
            .toList();

    assertThat(Problem.summarize(all))
        .hasSize(26)
        .last()
        .extracting(Problem::message)
        .asString()
        .endsWith(": 9975");
  }
}
