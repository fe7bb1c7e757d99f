package io.herald.kubernetes.client;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.Objects;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.herald.kubernetes.lease.KubernetesLease;
import io.herald.model.api.AllocatorLease;
import io.kubernetes.client.openapi.ApiException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One of several API servers loses power while the allocator is connected to it. API servers use
 * HTTP/2, so every further request would use the same dead connection.
 */
@Tag("io")
@Tag("slow")
class DeadConnectionTest {

  /** Responds like a server with one Lease, and counts the renewals. */
  private static final class Leases extends Dispatcher {
    final AtomicInteger renewals = new AtomicInteger();
    private JsonObject lease;
    private int version;

    @Override
    public synchronized MockResponse dispatch(RecordedRequest request) {
      if (!request.getMethod().equals("GET")) {
        renewals.incrementAndGet();
        lease = JsonParser.parseString(request.getBody().utf8()).getAsJsonObject();
        lease.getAsJsonObject("metadata").addProperty("resourceVersion", String.valueOf(++version));
      }
      return new MockResponse.Builder()
          .code(lease == null ? 404 : 200)
          .body(lease == null ? "{\"message\":\"not found\"}" : lease.toString())
          .build();
    }
  }

  private final MockWebServer server = new MockWebServer();
  private final Leases leases = new Leases();
  private Wires wires;
  private Kubeconfig file;
  private ApiConnection connection;
  private KubernetesLease lease;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server.useHttps(ApiConnectionTlsTest.serverTls().getSocketFactory());
    server.setDispatcher(leases);
    server.start(InetAddress.getLoopbackAddress(), 0);
    wires = new Wires(server.getPort());
    Path kubeconfig =
        Files.writeString(
            directory.resolve("config"),
            """
            apiVersion: v1
            kind: Config
            current-context: test
            clusters:
            - {name: c, cluster: {server: "https://127.0.0.1:%d", certificate-authority-data: %s}}
            users: [{name: u, user: {token: secret}}]
            contexts: [{name: test, context: {cluster: c, user: u}}]
            """
                .formatted(wires.port(), ApiConnectionTlsTest.base64("ca.crt")));
    file = Kubeconfig.at(kubeconfig);
    connection = ApiConnection.open(file);
    lease =
        new KubernetesLease(
            connection,
            KubernetesSettings.of(Objects.NAMESPACE, "node-a")
                .withLease(
                    new LeaseSettings(
                        "herald-allocator",
                        "node-a",
                        // Only a ping can find the dead connection, since no request times out.
                        Duration.ofHours(1),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(1))));
  }

  @AfterEach
  void stop() throws Exception {
    lease.abandon();
    connection.close();
    wires.close();
    server.close();
  }

  /** The round trip of a ping takes longer than a speaker's initial ping timeout. */
  @Test
  void slowLink_failsNoRequestOfACommand_andOneRequestOfASpeaker() throws Exception {
    wires.delay(Duration.ofMillis(600));
    server.setDispatcher(
        new Dispatcher() {
          @Override
          public MockResponse dispatch(RecordedRequest request) {
            return new MockResponse.Builder()
                .headersDelay(2, TimeUnit.SECONDS)
                .body("{\"items\": []}")
                .build();
          }
        });
    try (ApiConnection far =
        ApiConnection.openForCli(Credentials.client(file, ApiConnection.CLI_PING_INTERVAL))) {
      assertThat(far.get("/api/v1/nodes", Map.of(), TIMEOUT).has("items")).isTrue();
    }
    assertThatThrownBy(() -> connection.get("/api/v1/nodes", Map.of(), TIMEOUT))
        .isInstanceOf(ApiException.class);
    assertThat(connection.get("/api/v1/nodes", Map.of(), TIMEOUT).has("items")).isTrue();
  }

  @Test
  void urgentTask_listsAndWritesOverOneConnection() throws Exception {
    try (ApiConnection urgent = ApiConnection.openForUrgentTask(file)) {
      JsonObject object = JsonParser.parseString("{\"metadata\": {}}").getAsJsonObject();
      urgent.write("PUT", "/lease", object, ApiConnection.OBJECT, TIMEOUT);
      urgent.list("/leases", Map.of(), Selection.ALL, item -> {}, TIMEOUT);
    }
    assertThat(wires.connections()).isEqualTo(1);
  }

  @Test
  void serverLosesPower_theLeaseIsRenewedThroughAnotherConnection() {
    List<String> losses = new CopyOnWriteArrayList<>();
    lease.contend(
        new AllocatorLease.Listener() {
          @Override
          public void onAcquired(long term) {}

          @Override
          public void onLost(String reason) {
            losses.add(reason);
          }
        });
    await().until(() -> leases.renewals.get() >= 3);
    int connections = wires.connections();

    wires.cut();

    await().until(() -> wires.connections() > connections);
    int before = leases.renewals.get();
    await().until(() -> leases.renewals.get() > before + 1);
    assertThat(lease.isHeld()).isTrue();
    assertThat(losses).isEmpty();
  }
}
