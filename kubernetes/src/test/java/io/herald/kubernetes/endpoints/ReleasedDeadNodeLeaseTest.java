package io.herald.kubernetes.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Lease {@code herald-dead-nodes} as a release wrote it, when n1 found n2 dead. */
@Tag("io")
class ReleasedDeadNodeLeaseTest {

  private static final String PATH =
      "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-dead-nodes";

  private static final Instant WRITTEN = Instant.parse("2026-09-01T12:00:00.123456Z");

  @Test
  void entry_isWrittenAsTheReleaseDid_andIsHonored(@TempDir Path folder) throws Exception {
    Path file = Path.of("src/test/resources/releases/91a824d9/dead-nodes-lease.json");
    JsonObject stored = Json.parse(Files.readString(file));
    try (FakeApiServer server = new FakeApiServer();
        ApiConnection connection = ApiConnection.open(Kubeconfig.at(server.kubeconfig(folder)))) {
      server.put(PATH, stored.deepCopy());

      assertThat(lease(connection, "n1", "n3").add(WRITTEN.plusSeconds(1)))
          .containsExactlyInAnyOrder("n2", "n3");

      lease(connection, "n1", "n3").remove();
      lease(connection, "n1", "n2").remove();
      assertThat(entries(server.get(PATH))).isEmpty();

      lease(connection, "n1", "n2").add(WRITTEN);
      assertThat(entries(server.get(PATH))).isEqualTo(entries(stored));
    }
  }

  private static DeadNodeLease lease(ApiConnection connection, String self, String node) {
    return new DeadNodeLease(connection, new UrgentRequests(), "herald-system", self, node);
  }

  private static Map<String, String> entries(JsonObject lease) {
    return Json.map(lease, "metadata", "annotations");
  }
}
