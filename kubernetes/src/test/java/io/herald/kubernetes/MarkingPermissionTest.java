package io.herald.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.KubernetesSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class MarkingPermissionTest {
  private FakeApiServer server;
  private MarkingPermission permission;
  private long now;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    server = new FakeApiServer();
    var settings =
        KubernetesSettings.of("herald-system", "node-1").withKubeconfig(server.kubeconfig(folder));
    permission = new MarkingPermission(settings, Runnable::run, () -> now);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void answer(boolean allowed, String error) {
    String review =
        "{\"status\": {\"allowed\": %s, \"evaluationError\": \"%s\"}}".formatted(allowed, error);
    server.interceptor = request -> new Answer(200, review, Map.of());
  }

  private Optional<Boolean> isMissingAt(int seconds) {
    now = Duration.ofSeconds(seconds).toNanos();
    return permission.isMissing();
  }

  @ParameterizedTest
  @CsvSource({
    "true, '', false",
    "false, '', true",
    "false, the webhook has failed,",
    "true, the webhook has failed, false"
  })
  void isMissing_followsTheReview(boolean allowed, String error, Boolean missing) {
    answer(allowed, error);

    assertThat(permission.isMissing()).isEqualTo(Optional.ofNullable(missing));
  }

  @Test
  void isMissing_calledOften_asksOnceAMinute() {
    answer(true, "");
    assertThat(isMissingAt(0)).contains(false);
    answer(false, "");

    assertThat(isMissingAt(59)).contains(false);
    assertThat(server.requests).hasSize(1);
    assertThat(isMissingAt(60)).contains(true);
  }

  @Test
  void isMissing_serverFails_forgetsTheAnswerAfterThreeMinutes() {
    answer(false, "");
    assertThat(isMissingAt(0)).contains(true);
    server.interceptor = request -> Answer.status(503, "unavailable");

    assertThat(isMissingAt(120)).contains(true);
    assertThat(isMissingAt(180)).isEmpty();
  }
}
