package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that never answers, and never closes its end. */
@Tag("io")
class VanishedPeerTest {
  private static final Duration LIMIT = Duration.ofMillis(200);

  @Test
  void serverThatOnlyAccepts_timesOut() throws IOException {
    try (var hung = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Call call =
          new OkHttpClient.Builder()
              .fastFallback(false)
              .connectTimeout(Duration.ZERO)
              .readTimeout(Duration.ZERO)
              .addInterceptor(HandshakeLimit.of(LIMIT))
              .build()
              .newCall(
                  new Request.Builder().url("https://127.0.0.1:" + hung.getLocalPort()).build());

      assertThatThrownBy(call::execute)
          .isInstanceOfSatisfying(
              IOException.class,
              e -> assertThat(ApiProblem.unreachable(e).message()).isEqualTo("no answer in time"));
    }
  }
}
