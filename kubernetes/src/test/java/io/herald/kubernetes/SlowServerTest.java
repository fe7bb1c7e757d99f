package io.herald.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.secrets.ExtrasReader;
import io.herald.kubernetes.secrets.PasswordReader;
import io.herald.kubernetes.writers.ConfigurationStateWriter;
import io.herald.model.api.PasswordAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
@Tag("slow")
class SlowServerTest {

  /** The requests run at the same time, so that the test waits only once. */
  @Test
  void readsThatTakeSeconds_succeed(@TempDir Path directory) throws Exception {
    String body =
        """
        {"type": "kubernetes.io/basic-auth", "data": {"password": "YWJj", "extras": "line"},
         "items": [{}]}
        """;
    try (var server = new FakeApiServer();
        var connection = ApiConnection.open(Kubeconfig.at(server.kubeconfig(directory)));
        var states = new ConfigurationStateWriter(connection, "ns", "a", () -> Fence.UNLIMITED)) {
      server.interceptor =
          request -> {
            FakeApiServer.delay(Duration.ofMillis(5200));
            return new Answer(200, body, Map.of());
          };
      var password = new PasswordReader(connection, "ns").read("peer").toCompletableFuture();
      var extras = new ExtrasReader(connection, "ns").read().toCompletableFuture();

      assertThat(states.anyStateExists()).isTrue();
      assertThat(password.get()).isEqualTo(PasswordAnswer.found("abc"));
      assertThat(extras.get().text()).contains("line");
    }
  }
}
