package io.herald.kubernetes.pods;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.ApiConnectionTlsTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
class ApiSecretTest {
  private static final Map<String, byte[]> FILES = Map.of("key", new byte[1]);

  private FakeApiServer server;
  private ApiSecret secret;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    server = new FakeApiServer(0, ApiConnectionTlsTest.serverTls());
    Files.write(folder.resolve("ca.crt"), ApiConnectionTlsTest.resource("ca.crt"));
    Files.writeString(folder.resolve("token"), "any");
    secret =
        new ApiSecret(
            new ServiceAccountClient(URI.create(server.url()), folder), "ns", "keys", "Opaque");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void create_slowServer_isWaitedFor() throws IOException {
    server.interceptor =
        request -> {
          FakeApiServer.delay(Duration.ofMillis(3300));
          return new Answer(201, "{}", Map.of());
        };

    assertThat(secret.create(FILES)).isTrue();
  }

  @Test
  void create_serverThatThrottles_isWaitedFor() throws IOException {
    server.interceptor = request -> server.requests.size() <= 2 ? Answer.throttled(0) : null;

    assertThat(secret.create(FILES)).isTrue();
  }

  @Test
  void readQuickly_doesNotRetry() {
    server.interceptor = request -> Answer.throttled(0);

    assertThatIOException().isThrownBy(secret::readQuickly);
    assertThat(server.requests.size()).isLessThanOrEqualTo(1);
  }
}
