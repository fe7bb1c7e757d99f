package io.herald.lab.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.contract.ProblemTable;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shipped alerts and the dashboard's first row in Prometheus' own tool, on series with one
 * sample a minute.
 */
@Tag("io")
@Tag("tools")
final class AlertsTest {
  private static final int MINUTES = 30;
  private static final String ALWAYS = "1x" + MINUTES;
  private static final String ERRORS = "herald_errors_total{instance=\"n1\", logger=\"a\"}";
  private static final String PERMISSION = "herald_marking_permission_missing{instance=\"n1\"}";

  /** The codes that have an alert of their own. */
  private static final Set<String> NODE_CODES =
      Set.of("NodeDown", "SpeakerDown", "NodeCheckFailed");

  /** The series of one test. */
  private static final class Scenario {
    final String name;
    final List<Map<String, String>> series = new ArrayList<>();

    Scenario(String name) {
      this.name = name;
    }

    Scenario with(String selector, String values) {
      series.add(Map.of("series", selector, "values", values));
      return this;
    }

    /** Adds a speaker that runs in the minutes for which {@code runs} holds. */
    Scenario speaker(String job, String node, IntPredicate runs) {
      String labels = "{job=\"%s\", instance=\"%s\"}".formatted(job, node);
      return with("up" + labels, during(runs).replace("stale", "0"))
          .with("herald_build_info" + labels, during(runs));
    }

    Scenario missing(String node, String cause, IntPredicate when) {
      return with(
          "herald_speaker_missing{instance=\"n1\", failed_node=\"%s\", cause=\"%s\"}"
              .formatted(node, cause),
          during(when));
    }

    Scenario updateWaits(String node, IntPredicate when) {
      return with(
          "herald_update_waiting{instance=\"n1\", updated_node=\"%s\"}".formatted(node),
          during(when));
    }

    Scenario problem(String code, String severity, IntPredicate when) {
      return with(
          "herald_problems{instance=\"n1\", code=\"%s\", severity=\"%s\"}"
              .formatted(code, severity),
          during(when));
    }

    /** Returns a test that exactly these alerts fire in each minute, starting with {@code from}. */
    Map<String, Object> fires(int from, String... alerts) {
      return test(IntStream.rangeClosed(from, MINUTES).mapToObj(minute -> firing(minute, alerts)));
    }

    /** Returns a test that the alert fires in exactly these minutes, and no other alert ever. */
    Map<String, Object> firesOnly(int from, int to, String alert) {
      return test(
          IntStream.rangeClosed(0, MINUTES)
              .mapToObj(
                  minute ->
                      minute >= from && minute <= to ? firing(minute, alert) : firing(minute)));
    }

    /** Returns a test that the first row has these figures by title, and that all others are 0. */
    Map<String, Object> shows(int minute, Map<String, Integer> figures) throws IOException {
      Map<String, String> queries = firstRow();
      Map<String, Integer> expected =
          new HashMap<>(Map.of("Speakers", 1, "Allocators with the Lease", 1));
      expected.putAll(figures);
      assertThat(queries).containsKeys(expected.keySet().toArray(String[]::new));
      return test(
          queries.keySet().stream()
              .map(
                  title ->
                      query(
                          queries.get(title),
                          minute,
                          Stream.of(sample("{}", expected.getOrDefault(title, 0))))));
    }

    private Map<String, Object> test(Stream<Map<String, Object>> queries) {
      return Map.of(
          "name",
          name,
          "interval",
          "1m",
          "input_series",
          series,
          "promql_expr_test",
          queries.toList());
    }
  }

  private static Map<String, Object> firing(int minute, String... alerts) {
    return query(
        "group by (alertname) (ALERTS{alertstate=\"firing\"})",
        minute,
        Stream.of(alerts).map(alert -> sample("{alertname=\"" + alert + "\"}", 1)));
  }

  private static Map<String, Object> query(
      String expression, int minute, Stream<Map<String, Object>> samples) {
    return Map.of("expr", expression, "eval_time", minute + "m", "exp_samples", samples.toList());
  }

  private static Map<String, Object> sample(String labels, int value) {
    return Map.of("labels", labels, "value", value);
  }

  /** Returns the queries of the dashboard's first row, by the title of their panel. */
  private static Map<String, String> firstRow() throws IOException {
    Path file = ManifestFiles.ROOT.resolve("monitoring/grafana-dashboard.json");
    return StreamSupport.stream(
            Json.read(Files.readString(file)).path("panels").spliterator(), false)
        .skip(1)
        .takeWhile(panel -> !panel.path("type").asText().equals("row"))
        .collect(
            Collectors.toMap(
                panel -> panel.path("title").asText(),
                panel -> panel.at("/targets/0/expr").asText()));
  }

  private static String during(IntPredicate when) {
    return IntStream.rangeClosed(0, MINUTES)
        .mapToObj(minute -> when.test(minute) ? "1" : "stale")
        .collect(Collectors.joining(" "));
  }

  private static Scenario running(String name) {
    return new Scenario(name)
        .speaker("herald", "n1", minute -> true)
        .with("herald_allocator_holding{instance=\"n1\"}", ALWAYS);
  }

  private static List<Map<String, Object>> quiet() {
    Scenario update = running("a rolling update in which some speaker is always missing");
    for (int i = 0; i < MINUTES / 2; i++) {
      int step = i;
      IntPredicate replaced = minute -> minute / 2 == step;
      update
          .speaker("herald", "m" + i, replaced.negate())
          .missing("m" + i, "update", replaced)
          .updateWaits("m" + i, replaced);
    }
    return List.of(
        running("healthy, beside another program that is down")
            .with("up{job=\"other\", instance=\"x\"}", "0x" + MINUTES)
            .fires(0),
        update.fires(0),
        running("the longest update trial").updateWaits("n2", minute -> minute < 5).fires(0),
        new Scenario("an update of a single speaker")
            .speaker("herald", "n1", minute -> minute / 2 != 3)
            .fires(0),
        running("a drain")
            .problem("NoEndpoints", "warning", minute -> true)
            .problem("NotAnnounced", "error", minute -> minute / 2 == 3)
            .with("herald_allocator_addresses_without_node{reason=\"NoEndpoints\"}", ALWAYS)
            .with("herald_address_answerers{ip=\"a\"}", "1x5 2x2 1x25")
            .fires(0),
        running("a single crash").missing("n2", "speaker", minute -> minute == 5).fires(0),
        running("a speaker recovers after three minutes")
            .missing("n2", "speaker", minute -> minute >= 5 && minute <= 8)
            .fires(0),
        running("an update continues after six minutes")
            .updateWaits("n2", minute -> minute <= 6)
            .fires(0),
        running("errors stop after three minutes").with(ERRORS, "0 10 20 30x27").fires(0),
        running("a single scrape lacks the token")
            .problem("ScrapedWithoutToken", "warning", minute -> minute <= 5)
            .fires(0),
        running("the permission to mark pods exists").with(PERMISSION, "0x" + MINUTES).fires(0),
        running("the permission is denied once, and then unknown")
            .with(PERMISSION, during(minute -> minute <= 3))
            .fires(0));
  }

  private static List<Map<String, Object>> failures() {
    return List.of(
        new Scenario("no speaker was ever created").fires(3, "HeraldNoSpeaker"),
        new Scenario("all pods are gone")
            .with("herald_build_info", during(minute -> minute < 5))
            .fires(8, "HeraldNoSpeaker"),
        running("a pool is full on purpose, and another by accident")
            .with("herald_pool_exhaustion_seconds{instance=\"n1\", pool=\"a\"}", "0x" + MINUTES)
            .with("metallb_allocator_addresses_total{instance=\"n1\", pool=\"a\"}", ALWAYS)
            .with("metallb_allocator_addresses_in_use_total{instance=\"n1\", pool=\"a\"}", ALWAYS)
            .with("herald_pool_dedicated{instance=\"n1\", pool=\"a\"}", ALWAYS)
            .with("herald_pool_exhaustion_seconds{instance=\"n1\", pool=\"b\"}", "0x" + MINUTES)
            .with("herald_pool_dedicated{instance=\"n1\", pool=\"b\"}", "0x" + MINUTES)
            .fires(16, "HeraldAddressPoolFillsUp"),
        running("an update is stuck")
            .missing("n2", "update", minute -> minute < 2)
            .missing("n2", "speaker", minute -> minute >= 2)
            .fires(4, "HeraldSpeakerDown"),
        running("an update waits for a pending pod, which has no series up")
            .missing("n2", "speaker", minute -> true)
            .updateWaits("n2", minute -> minute != 15)
            .fires(7, "HeraldSpeakerDown", "HeraldUpdateStopped"),
        running("a crash loop")
            .missing("n2", "speaker", minute -> minute % 2 == 0)
            .fires(4, "HeraldSpeakerDown"),
        running("a speaker recovers after ten minutes")
            .missing("n2", "speaker", minute -> minute <= 10)
            .firesOnly(4, 12, "HeraldSpeakerDown"),
        running("a stopped update is undone")
            .updateWaits("n2", minute -> minute <= 10)
            .firesOnly(7, 12, "HeraldUpdateStopped"),
        running("errors continue").with(ERRORS, "0+1x" + MINUTES).fires(20, "HeraldErrors"),
        running("the permission to mark pods is deleted, and granted again")
            .with(PERMISSION, "0x4 1x9 0x15")
            .firesOnly(10, 14, "HeraldCannotMarkPods"),
        running("Prometheus sends no token")
            .problem("ScrapedWithoutToken", "warning", minute -> true)
            .fires(15, "HeraldScrapedWithoutToken"),
        running("a node is down")
            .missing("n2", "node", minute -> true)
            .problem("NodeDown", "error", minute -> true)
            .fires(2, "HeraldNodeDown"),
        running("a node fails a check")
            .with("herald_node_check_failed{failed_node=\"n2\", check=\"kubelet\"}", ALWAYS)
            .fires(1, "HeraldNodeCheckFailed"),
        running("a node lacks a kernel module")
            .problem("RulesFailed", "warning", minute -> true)
            .fires(5, "HeraldNodeRulesFailed"),
        running("kube-proxy keeps crashing")
            .with("herald_service_proxy_down{failed_node=\"n2\"}", ALWAYS)
            .fires(10, "HeraldKubeProxyDown"),
        running("a speaker never started")
            .speaker("herald", "n2", minute -> false)
            .fires(5, "HeraldSpeakerUnreachable"),
        running("a speaker in a shared job is down")
            .speaker("pods", "n2", minute -> minute < 2)
            .fires(7, "HeraldSpeakerUnreachable"));
  }

  private static Stream<Map<String, Object>> errors() throws IOException {
    return ProblemTable.severities().entrySet().stream()
        .filter(row -> row.getValue().contains("error") && !NODE_CODES.contains(row.getKey()))
        .map(
            row ->
                running(row.getKey())
                    .problem(row.getKey(), "error", minute -> true)
                    .fires(MINUTES, "HeraldProblem"));
  }

  /** Returns a scenario with the series that an allocator exports even if it has no work. */
  private static Scenario allocating(String name) {
    return running(name)
        .with("herald_allocator_services_without_address", "0x" + MINUTES)
        .with("herald_allocator_addresses_without_node{reason=\"a\"}", "0x" + MINUTES)
        .with("herald_configuration_problems", "0x" + MINUTES);
  }

  @Test
  void dashboard_firstRow_showsTrouble_andOtherwiseZero(@TempDir Path folder) throws Exception {
    Scenario down =
        allocating("a node is down, and the speakers forget it after ten minutes")
            .speaker("herald", "n2", minute -> minute < 5)
            .speaker("herald", "n3", minute -> true)
            .missing("n2", "node", minute -> minute >= 5 && minute < 15)
            .with(
                "herald_speaker_missing{instance=\"n3\", failed_node=\"n2\", cause=\"node\"}",
                during(minute -> minute >= 5 && minute < 15))
            .problem("NodeDown", "error", minute -> minute >= 5 && minute < 15);
    Scenario update = allocating("an update stops").updateWaits("n2", minute -> minute <= 10);
    Scenario bgp =
        allocating("two nodes lose the same BGP peer")
            .with("metallb_bgp_session_up{instance=\"n1\", peer=\"a\"}", "1x4 0x25")
            .with("metallb_bgp_session_up{instance=\"n2\", peer=\"a\"}", "1x4 0x25")
            .with("metallb_bgp_session_up{instance=\"n1\", peer=\"b\"}", ALWAYS);

    assertPass(
        folder,
        List.of(
            allocating("healthy, without BGP, and with a Service that is scaled to zero")
                .problem("NoEndpoints", "warning", minute -> true)
                .with("up{job=\"other\", instance=\"x\"}", "0x" + MINUTES)
                .shows(10, Map.of()),
            down.shows(4, Map.of("Speakers", 3)),
            down.shows(
                7,
                Map.of(
                    "Speakers",
                    2,
                    "Missing speakers",
                    1,
                    "Unreachable speakers",
                    1,
                    "Problems",
                    1)),
            down.shows(20, Map.of("Speakers", 2, "Unreachable speakers", 1)),
            update.shows(5, Map.of()),
            update.shows(7, Map.of("Stopped updates", 1)),
            update.shows(11, Map.of()),
            bgp.shows(4, Map.of()),
            bgp.shows(5, Map.of("BGP peers down", 1))));
  }

  @Test
  void alerts_fireForFailures_andNotForUpdatesOrDrains(@TempDir Path folder) throws Exception {
    List<Map<String, Object>> tests = new ArrayList<>(quiet());
    tests.addAll(failures());
    errors().forEach(tests::add);

    assertPass(folder, tests);
  }

  private static void assertPass(Path folder, List<Map<String, Object>> tests) throws Exception {
    Optional<Path> promtool =
        Stream.of(System.getenv("PATH").split(":"))
            .map(directory -> Path.of(directory, "promtool"))
            .filter(Files::isExecutable)
            .findFirst();
    Prerequisites.require(promtool.isPresent(), "no promtool on the PATH");
    Path rules = ManifestFiles.ROOT.resolve("monitoring/prometheus-rules.yaml").toAbsolutePath();
    Path file = folder.resolve("tests.json");
    Json.MAPPER.writeValue(
        file.toFile(), Map.of("rule_files", List.of(rules.toString()), "tests", tests));

    var result = TestProcess.of(promtool.get().toString(), "test", "rules", file.toString()).run();

    assertThat(result.exit()).as(result.output()).isZero();
  }
}
