package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API server answers 429 with Retry-After when it sheds load. */
@Tag("io")
class ThrottledRequestTest {
  private static final String NODES = "/api/v1/nodes";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private FakeApiServer server;
  private ApiConnection connection;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = new FakeApiServer();
    connection =
        ApiConnection.openForCli(
            Credentials.client(
                Kubeconfig.at(server.kubeconfig(directory)), ApiConnection.CLI_PING_INTERVAL));
  }

  @AfterEach
  void stop() {
    connection.close();
    server.close();
  }

  @Test
  void request_isSentAgainAfterThePause() throws ApiException {
    server.interceptor = request -> server.requests.size() == 1 ? Answer.throttled(1) : null;
    long start = System.nanoTime();

    assertThat(connection.get(NODES, Map.of(), TIMEOUT).has("items")).isTrue();

    assertThat(System.nanoTime() - start).isGreaterThan(900_000_000L);
    assertThat(server.requests).hasSize(2);
  }

  @Test
  void pauseThatExceedsTheTimeout_isLeftToTheCaller() {
    server.interceptor = request -> Answer.throttled(60);

    assertThatThrownBy(() -> connection.get(NODES, Map.of(), TIMEOUT))
        .isInstanceOfSatisfying(
            ApiException.class,
            e -> assertThat(ApiProblem.of(e).retryAfter()).contains(Duration.ofSeconds(60)));
    assertThat(server.requests).hasSize(1);
  }

  /** The server could otherwise execute a fenced write after the Lease has ended. */
  @Test
  void requestWithATimeoutForTheServer_isNotSentAgain() {
    server.interceptor = request -> Answer.throttled(0);

    assertThatThrownBy(() -> connection.get(NODES, Map.of("timeout", "30s"), TIMEOUT))
        .isInstanceOf(ApiException.class);
    assertThat(server.requests).hasSize(1);
  }
}
