package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.Scene;
import io.herald.commands.client.ScrapedMetrics;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What {@code doctor} finds. */
public class DoctorChecksTest {

  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}";
  private static final String HEARS =
      ", \"peers\": [{\"node\": \"%s\", \"status\": \"%s\", \"watched\": true, \"listed\": true}]";
  private static final SpeakerView N1 = Scene.view("n1", ALLOCATES);
  private static final SpeakerView N2 = Scene.view("n2", "\"wire\": []");

  public static DoctorChecks.Input evidence(SpeakerView... views) {
    return new DoctorChecks.Input(new Speakers(List.of(views)), Set.of(), Map.of(), List.of());
  }

  private static DoctorChecks.Input heard(double one, double other) {
    String text = "herald_link_received_frames_total{interface=\"eth0\"} ";
    return new DoctorChecks.Input(
        new Speakers(List.of(N1, N2)),
        Set.of("n1", "n2"),
        Map.of("n1", new ScrapedMetrics(text + one), "n2", new ScrapedMetrics(text + other)),
        List.of());
  }

  private static DoctorChecks.Input beside(String image, String rest) {
    JsonObject workload =
        Json.parse(
            """
            {"metadata": {"namespace": "x", "name": "y"},
             "spec": {"template": {"spec": {"containers": [{"image": "%s"%s}]}}}}
            """
                .formatted(image, rest));
    return new DoctorChecks.Input(
        new Speakers(List.of(N1, N2)), Set.of(), Map.of(), List.of(workload));
  }

  static List<Arguments> findings() {
    SpeakerView crashing =
        SpeakerView.failed(Scene.pod("n2", "CrashLoopBackOff"), "CrashLoopBackOff");
    SpeakerView silent = SpeakerView.failed(Scene.pod("n2", ""), "502 refused");
    SpeakerView twin =
        Scene.answered(
            Scene.pod("n2", ""),
            """
                {"speakers": [{"node": "n2", "lane": "192.168.1.2:7946#1", "interfaces": [
                  {"name": "eth0", "mac": "02:00:00:00:00:01"}]}]}
                """);
    SpeakerPod old =
        new SpeakerPod(
            Scene.NAMESPACE, "p", "n2", 8558, true, "", "registry:5000/herald:0.9", false);
    return List.of(
        Arguments.of(evidence(), "no speaker is running", "install Herald"),
        Arguments.of(evidence(N1, crashing), "CrashLoopBackOff", "describe pod speaker-n2"),
        Arguments.of(evidence(N1, silent), "502 refused", "TCP 8558"),
        Arguments.of(evidence(N2), "no speaker allocates", "Lease|API server"),
        Arguments.of(
            new DoctorChecks.Input(
                new Speakers(List.of(N1)), Set.of("n1", "n7"), Map.of(), List.of()),
            "it has no speaker",
            "toleration"),
        Arguments.of(
            new DoctorChecks.Input(
                new Speakers(List.of(N1)), Set.of("n1", "n7", "n8"), Map.of(), List.of()),
            "^2 nodes have no speaker.*Local",
            "TCP 7946"),
        Arguments.of(
            evidence(
                N1,
                Scene.view(
                    "n2",
                    "\"problems\": "
                        + Records.write(
                            List.of(Problem.error(ProblemCode.RULES_FAILED, "n2", "m", "f"))))),
            "^m$",
            "^f$"),
        Arguments.of(
            evidence(
                Scene.view("n1", ALLOCATES + HEARS.formatted("n2", "suspected")),
                Scene.view("n2", "\"wire\": []" + HEARS.formatted("n1", "alive"))),
            "no heartbeats from n2, although n2 receives them",
            "UDP 7946 from n2 to n1"),
        Arguments.of(
            evidence(
                Scene.view(
                    "n1",
                    ALLOCATES
                        + ", \"unreachable\": [{\"node\": \"akka://herald@192.168.1.2:7946\"}]"),
                N2),
            "cluster cannot reach it, according to n1",
            "TCP 7946"),
        Arguments.of(
            evidence(
                Scene.view("n1", ALLOCATES + ", \"cluster\": {\"identity\": \"a\"}"),
                Scene.view("n2", "\"cluster\": {\"identity\": \"b\"}")),
            "have formed 2 clusters: n1 \\| n2",
            "7946"),
        Arguments.of(evidence(N1, twin), "same hardware address 02:00:00:00:00:01", "its own"),
        Arguments.of(
            evidence(N1, SpeakerView.answered(old, N2.document())),
            "several versions: 0.9 on n2; 1.0 on n1",
            "kubectl -n herald-system rollout"),
        Arguments.of(
            heard(0, 500),
            "eth0 has received no ARP or NDP, although n2 in the same subnet has",
            "HERALD_NETWORK_PROMISCUOUS"),
        Arguments.of(beside("quay.io/metallb/speaker:v0.14", ""), "MetalLB runs as well", "remove"),
        Arguments.of(beside("rancher/klipper-lb:v1", ""), "ServiceLB", "--disable=servicelb"),
        Arguments.of(
            beside("kube-vip", ", \"env\": [{\"name\": \"svc_enable\", \"value\": \"true\"}]"),
            "kube-vip runs",
            "loadBalancerClass"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("findings")
  void finding_describesTheProblemAndItsFix(
      DoctorChecks.Input evidence, String reason, String fix) {
    assertThat(DoctorChecks.findings(evidence))
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.message()).containsPattern(reason);
              assertThat(finding.fix()).containsPattern(fix);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "32, 100, ''",
    "33, 33, 'it has 33 speakers, and Herald supports 32'",
    "3, 101, 'it has 101 nodes, and Herald supports 100'"
  })
  void beyondTheSupportedSize_warns(int speakers, int nodes, String warning) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    List<SpeakerView> views =
        names.stream()
            .limit(speakers)
            .map(name -> Scene.answered(Scene.pod(name, ""), "{}"))
            .toList();
    DoctorChecks.Input evidence =
        new DoctorChecks.Input(new Speakers(views), Set.copyOf(names), Map.of(), List.of());

    assertThat(DoctorChecks.findings(evidence))
        .filteredOn(finding -> !finding.isError() && finding.message().contains("Herald supports"))
        .map(Problem::message)
        .isEqualTo(warning.isEmpty() ? List.of() : List.of(warning));
  }

  @Test
  void idleBridge_isNotComparedWithTheLanByItsLinkLocalAddress() {
    String report =
        """
     {"speakers": [{"node": "n%1$d", "lane": "192.168.1.%1$d:7946#1", "leaving": false, "interfaces": [
       {"name": "%2$s", "mac": "02:00:00:00:00:0%1$d", "carrier": true, "arp": true,
        "subnets": ["%3$s", "fe80::%1$d/64"]}]}]}
     """;
    var bridge = Scene.answered(N1.pod(), report.formatted(1, "br0", "172.18.0.1/16"));
    var lan = Scene.answered(N2.pod(), report.formatted(2, "eth0", "192.168.1.2/24"));
    String frames = "herald_link_received_frames_total{interface=\"%s\"} %d";
    var evidence =
        new DoctorChecks.Input(
            new Speakers(List.of(bridge, lan)),
            Set.of("n1", "n2"),
            Map.of(
                "n1",
                new ScrapedMetrics(frames.formatted("br0", 0)),
                "n2",
                new ScrapedMetrics(frames.formatted("eth0", 500))),
            List.of());

    assertThat(DoctorChecks.findings(evidence))
        .noneMatch(trouble -> trouble.message().contains("no ARP"));
  }

  @Test
  void fixes_nameThePortsInUse() {
    String state =
        """
        {"speakers": [{"node": "n%1$d", "lane": "192.168.1.%1$d:7000#1"}], "cluster": {"identity": "%1$d"},
         "allocator": {"holding": true}, "unreachable": [{"node": "akka://herald@192.168.1.%2$d:7000"}],
         "peers": [{"node": "n%2$d", "status": "suspected", "watched": true, "listed": true}]}
        """;
    List<SpeakerView> views =
        IntStream.of(1, 2)
            .mapToObj(
                i ->
                    Scene.answered(
                        SpeakerPod.running("n" + i, 9000, true), state.formatted(i, 3 - i)))
            .toList();

    assertThat(
            DoctorChecks.findings(
                new DoctorChecks.Input(
                    new Speakers(views), Set.of("n1", "n2", "n3"), Map.of(), List.of())))
        .hasSize(6)
        .allSatisfy(
            problem -> assertThat(problem.fix()).contains("7000").doesNotContain("7946", "8558"));
  }

  @Test
  void healthyCluster_hasNoFindings() {
    assertThat(DoctorChecks.findings(heard(400, 500))).isEmpty();
    assertThat(DoctorChecks.findings(heard(0, 3))).as("a young cluster").isEmpty();
    assertThat(DoctorChecks.findings(beside("kube-vip", ""))).as("for the control plane").isEmpty();
  }

  /** The conflict metric stays set for 150 s, however briefly both nodes answered. */
  @ParameterizedTest
  @CsvSource({
    // Columns: whether n2 still announces, whether the plan has a waiting drain, whether it is
    // reported.
    "true,  false, true",
    "false, false, false",
    "true,  true,  false",
  })
  void anotherNodeWithTheAddress_isReportedWhileItAnnounces(
      boolean announces, boolean retiring, boolean reported) {
    String announced = "\"announced\": [{\"address\": \"192.168.1.210\"}]";
    String plan =
        """
        "plan": {"version": {"term": 1}, "assignments": [{"address": "192.168.1.210", "epoch": 1,
          "services": ["default/web"], "retiring": %s, "candidates": [{"node": "n1"}, {"node": "n2"}]}]}
        """
            .formatted(retiring);
    Speakers speakers =
        new Speakers(
            List.of(
                Scene.view("n1", String.join(",", ALLOCATES, announced, plan)),
                Scene.view("n2", announces ? announced : "")));
    String text = "herald_address_conflict{ip=\"192.168.1.210\",mac=\"02:00:00:00:00:02\"} 1.0";

    assertThat(
            DoctorChecks.findings(
                new DoctorChecks.Input(
                    speakers, Set.of(), Map.of("n1", new ScrapedMetrics(text)), List.of())))
        .extracting(Problem::message)
        .isEqualTo(reported ? List.of("n2 answers for 192.168.1.210 as well") : List.of());
  }

  @Test
  void anotherHostWithTheAddress_isIdentifiedByItsMac() {
    String text =
        """
        # HELP herald_address_conflict x
        herald_address_conflict{ip="192.168.1.210",mac="02:00:00:00:00:77"} 1.0
        herald_address_conflict{ip="192.168.1.211",mac="02:00:00:00:00:78"} 0.0
        """;
    DoctorChecks.Input evidence =
        new DoctorChecks.Input(
            new Speakers(List.of(N1)), Set.of(), Map.of("n1", new ScrapedMetrics(text)), List.of());
    assertThat(DoctorChecks.findings(evidence))
        .extracting(Problem::message)
        .containsExactly(
            "another host, with MAC 02:00:00:00:00:77, answers for 192.168.1.210 as well");
  }
}
