package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.kubernetes.FakeApiServer;
import io.kubernetes.client.openapi.ApiException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("io")
class WatchCallTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedWatches_areAnOutage_unlessTheyWereCancelled(boolean cancelled, @TempDir Path directory)
      throws Exception {
    Path kubeconfig;
    try (var server = new FakeApiServer()) {
      kubeconfig = server.kubeconfig(directory);
    }
    try (var connection = ApiConnection.open(Kubeconfig.at(kubeconfig))) {
      for (int i = 0; i < 2; i++) {
        WatchCall call = connection.watchCall("/api/v1/nodes", Map.of(), Duration.ofSeconds(5));
        if (cancelled) {
          call.cancel();
        }
        assertThatThrownBy(() -> connection.watch(call, Selection.ALL))
            .isInstanceOf(ApiException.class);
      }

      assertThat(connection.reachability().isReachable()).isEqualTo(cancelled);
    }
  }
}
