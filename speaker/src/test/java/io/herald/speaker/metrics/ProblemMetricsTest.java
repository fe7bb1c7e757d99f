package io.herald.speaker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.ClusterState;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.SpeakerReport;
import io.herald.model.state.ReportEntry;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.http.StateSections;
import io.herald.view.ReplacedSpeakers;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the way from the states of the other nodes to the text that a scraper sees. */
class ProblemMetricsTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ClusterState cluster = new ClusterState();
  private final AtomicLong nanoTime = new AtomicLong();
  private final ReplacedSpeakers replaced = new ReplacedSpeakers(nanoTime::get);
  private PodList pods = PodList.EMPTY;

  @BeforeEach
  void register() {
    StateRegistry state = new StateRegistry();
    StateSections.register(state, "a", new SpeakerState(cluster), Optional.empty(), List::of);
    StateSections.registerReplacedSpeakers(state, replaced);
    new ProblemMetrics("n1", state::problems, state::state, cluster, () -> pods)
        .register(new Registrar(registry));
  }

  private List<String> series(Metric metric) {
    return List.copyOf(
        Scrape.of(new String(Exposition.text(registry.scrape()), StandardCharsets.UTF_8))
            .of(metric)
            .keySet());
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the states of n2's heartbeats, the seconds since, the error, and the cause.
    "HEARD NO_PROCESS,                    0,   SpeakerDown, speaker",
    "HEARD NO_PROCESS RESTARTED,          0,   SpeakerDown, speaker",
    "HEARD NO_PROCESS RESTARTED HEARD,    0,   '',          update",
    "HEARD LEAVING,                       0,   '',          update",
    "HEARD LEAVING NO_PROCESS RESTARTED,  110, '',          update",
    "HEARD LEAVING NO_PROCESS,            130, SpeakerDown, speaker",
    "UNKNOWN NO_PROCESS,                  0,   '',          update",
    "HEARD LEAVING SILENT,                0,   NodeDown,    node"
  })
  void missingSpeaker_isAnError_unlessItIsBeingUpdated(
      String states, int seconds, String code, String cause) {
    for (String name : states.split(" ", -1)) {
      HeartbeatStatus heartbeat = HeartbeatStatus.valueOf(name);
      boolean down = heartbeat == HeartbeatStatus.SILENT;
      var entry =
          new NodeView.Entry(
              down ? NodeStatus.NODE_DOWN : NodeStatus.SPEAKER_DOWN,
              0,
              heartbeat,
              !down,
              !down,
              "");
      NodeView view = new NodeView(Map.of("n2", entry), Set.of("n2"), Map.of());
      replaced.update(view);
      cluster.updateNodes(view);
    }
    nanoTime.addAndGet(Duration.ofSeconds(seconds).toNanos());

    assertThat(series(Catalogue.LISTED_PROBLEMS))
        .isEqualTo(
            code.isEmpty()
                ? List.of()
                : List.of("{code=\"%s\",severity=\"error\"}".formatted(code)));
    assertThat(series(Catalogue.MISSING_SPEAKERS))
        .containsExactly("{cause=\"%s\",failed_node=\"n2\"}".formatted(cause));
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the revision of n2's unready pod, whether it is pending, its age, and the metrics.
    "new, true,  3600, true,  true",
    "new, true,  10,   false, true",
    "new, false, 3600, false, true",
    "old, true,  3600, true,  false",
    "old, false, 3600, false, false"
  })
  void unreadyPod_isReported_afterTheHeartbeatsHaveForgottenItsSpeaker(
      String revision, boolean pending, int age, boolean missing, boolean awaited) {
    Instant created = Instant.now().minusSeconds(age);
    pods =
        new PodList(
            List.of(
                new PodList.Pod("a", "n1", "", "old", Instant.EPOCH, false, true, false, 0, ""),
                new PodList.Pod("b", "n2", "", revision, created, pending, false, false, 0, "")));

    assertThat(series(Catalogue.MISSING_SPEAKERS))
        .isEqualTo(missing ? List.of("{cause=\"speaker\",failed_node=\"n2\"}") : List.of());
    assertThat(series(Catalogue.UPDATE_WAITING))
        .isEqualTo(awaited ? List.of("{updated_node=\"n2\"}") : List.of());
  }

  @Test
  void problemsInTheSpeakersReports_areCounted() {
    String report =
        """
        {"node": "n%1$d", "lane": "192.168.1.%1$d:7946#1", "kubeProxy": "%2$s", "interfaces": [{"name": "eth0", "mac": "02:00:00:00:00:01", "subnets": ["192.168.1.%1$d/24"]}]}
        """;
    cluster.updateSpeakers(
        Stream.of(report.formatted(1, "healthy"), report.formatted(2, "down"))
            .map(text -> Records.read(Json.parse(text), ReportEntry.class).toReport().orElseThrow())
            .collect(Collectors.toMap(SpeakerReport::node, Function.identity())));

    assertThat(series(Catalogue.LISTED_PROBLEMS))
        .containsExactlyInAnyOrder(
            "{code=\"DuplicateMAC\",severity=\"error\"}",
            "{code=\"KubeProxyDown\",severity=\"degraded\"}");
    assertThat(series(Catalogue.PROXY_DOWN)).containsExactly("{failed_node=\"n2\"}");
  }
}
