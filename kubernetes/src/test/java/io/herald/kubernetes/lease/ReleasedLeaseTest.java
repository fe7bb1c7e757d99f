package io.herald.kubernetes.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.KubernetesConnection;
import io.herald.kubernetes.Objects;
import io.herald.kubernetes.RecordingListener;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The allocator's Lease as each release wrote it. */
@Tag("io")
@Tag("slow")
class ReleasedLeaseTest {

  private static final String PATH =
      "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-allocator";

  private static LeaseRecord stored(String release) throws IOException {
    Path file = Path.of("src/test/resources/releases", release, "lease.json");
    return new LeaseRecord(Json.parse(Files.readString(file)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"77ebad7", "60071ebb", "97b6f8d2", "91a824d9", "d007cff0"})
  void lease_isRead(String release) throws IOException {
    LeaseRecord lease = stored(release);

    assertThat(lease.holder()).isEqualTo("n1");
    assertThat(lease.transitions()).isEqualTo(7);
    assertThat(lease.duration()).isEqualTo(Duration.ofSeconds(5));
    assertThat(lease.renewTime()).isEqualTo("2026-09-01T12:01:00.000000Z");
    assertThat(lease.configurationSource()).isEqualTo("custom-resources");
  }

  @ParameterizedTest
  @ValueSource(strings = {"77ebad7", "60071ebb", "97b6f8d2", "91a824d9", "d007cff0"})
  void nextAllocator_continuesTheTerms_andWritesTheSameNote(String release, @TempDir Path folder)
      throws Exception {
    LeaseRecord lease = stored(release);
    try (FakeApiServer server = new FakeApiServer();
        KubernetesConnection connection =
            KubernetesConnection.open(
                KubernetesSettings.of(Objects.NAMESPACE, "n2")
                    .withKubeconfig(server.kubeconfig(folder)))) {
      server.put(
          PATH, lease.released(Instant.EPOCH).withConfigurationSource("").object().toString());
      server.put(Objects.POOLS + "lan", Objects.pool("lan", "10.0.0.0/24"));
      server.put(Objects.ADVERTISEMENTS + "lan", Objects.advertisement("lan"));
      RecordingLeaseListener listener = new RecordingLeaseListener();

      connection.lease().contend(listener);
      Awaitility.await().until(() -> !listener.terms.isEmpty());
      connection.watch(new RecordingListener());

      assertThat(listener.terms.get(0)).isEqualTo(8);
      Awaitility.await()
          .until(
              () -> new LeaseRecord(server.get(PATH)).configurationSource(),
              lease.configurationSource()::equals);
    }
  }
}
