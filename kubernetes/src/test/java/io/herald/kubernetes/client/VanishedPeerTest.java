package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Peers that never answer, and never close their end. */
@Tag("io")
class VanishedPeerTest {
  private static final Duration LIMIT = Duration.ofMillis(200);

  @ParameterizedTest
  @EnumSource(Proxy.Type.class)
  void serverOrProxyThatOnlyAccepts_timesOut(Proxy.Type type) throws IOException {
    try (var hung = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Call call =
          new OkHttpClient.Builder()
              .proxy(
                  type == Proxy.Type.DIRECT
                      ? Proxy.NO_PROXY
                      : new Proxy(type, hung.getLocalSocketAddress()))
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

  @Test
  void loginProgramThatHangs_isTerminated() {
    var exec = Map.of("command", "sleep", "args", List.of("60"), "interactiveMode", "Never");

    assertThatIOException()
        .isThrownBy(new ExecPlugin(exec, Map.of(), LIMIT)::login)
        .withMessageStartingWith("the login program sleep of your kubeconfig did not finish");
  }
}
