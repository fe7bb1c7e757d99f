package io.herald.speaker.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first of two speakers cannot read its credentials, so its allocator fails every time. The
 * second one can.
 */
@Tag("actors")
@Tag("slow")
class AllocatorAlarmTest {

  private final Loopback network = new Loopback();

  private SpeakerThread speaker(int number, Path kubeconfig) {
    return new SpeakerThread(
        network.settings(
            Map.of(
                "HERALD_KUBERNETES_ENABLED",
                "true",
                "HERALD_KUBERNETES_KUBECONFIG",
                kubeconfig.toString()),
            number,
            1,
            2));
  }

  /** Returns the value of a metric that has no labels. */
  private static double metric(SpeakerThread speaker, String name) {
    MetricSnapshot found =
        speaker.process().context().metrics().scrape(name::equals).stream().findFirst().get();
    return found instanceof CounterSnapshot counter
        ? counter.getDataPoints().get(0).getValue()
        : ((GaugeSnapshot) found).getDataPoints().get(0).getValue();
  }

  private static Map<String, String> notReady(SpeakerThread speaker) {
    return speaker.process().context().state().notReady();
  }

  @Test
  void allocatorThatFailsEveryTime_isReported_andAnotherSpeakerTakesOver(@TempDir Path directory)
      throws Exception {
    Path missing = directory.resolve("missing");
    Path good =
        Files.writeString(
            directory.resolve("kubeconfig"),
            """
            apiVersion: v1
            kind: Config
            current-context: test
            clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d"}}]
            users: [{name: u, user: {token: secret}}]
            contexts: [{name: test, context: {cluster: c, user: u}}]
            """
                .formatted(io.herald.model.testing.FreePorts.next()));
    try (var first = speaker(1, missing)) {
      await().until(() -> first.up().equals(Set.of(Loopback.host(1))));
      await().until(() -> notReady(first).containsKey("allocator"));
      assertThat(notReady(first).get("allocator")).contains("missing");
      assertThat(first.process().context().state().notAlive())
          .as("a restart would take its addresses away")
          .isEmpty();
      assertThat(metric(first, "herald_allocator_failures")).isGreaterThanOrEqualTo(3);
      try (var second = speaker(2, good)) {
        await().until(() -> metric(second, "herald_allocator_waiting") == 1);
        await().until(() -> first.up().equals(Set.of(Loopback.host(1), Loopback.host(2))));
        assertThat(metric(second, "herald_allocator_failures")).isZero();
        assertThat(notReady(second)).doesNotContainKey("allocator");
        assertThat(metric(first, "herald_actor_system_starts")).isEqualTo(1);
        assertThat(first.failure()).isNull();
      }
    }
  }
}
