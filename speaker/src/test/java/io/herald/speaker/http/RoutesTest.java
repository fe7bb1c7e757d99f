package io.herald.speaker.http;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonPrimitive;
import io.herald.model.state.StateSection;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP routes of a running speaker. */
@Tag("actors")
@Tag("slow")
class RoutesTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Loopback NETWORK = new Loopback();
  private static int metricsPort;
  private static SpeakerThread speaker;

  @BeforeAll
  static void start() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getByName(Loopback.host(1)))) {
      metricsPort = socket.getLocalPort();
    }
    speaker =
        new SpeakerThread(NETWORK.settings(Map.of("HERALD_METRICS_PORT", "" + metricsPort), 1, 1));
    await().until(() -> speaker.up().size() == 1);
  }

  @AfterAll
  static void stop() {
    speaker.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ready", "alive", "cluster/members", "metrics", "state", "herald/cluster"})
  void get_route_answers(String path) throws Exception {
    await().until(() -> get(path).statusCode() == 200);
  }

  @Test
  void metrics_onBothPorts_haveHeraldNames() throws Exception {
    for (int port : new int[] {NETWORK.managementPort(), metricsPort}) {
      var answer = get(port, "metrics");
      assertThat(answer.headers().firstValue("content-type"))
          .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
      assertThat(answer.body())
          .contains(
              "herald_build_info{",
              "herald_runtime_info{runtime=\"jvm\"} 1",
              "herald_actor_system_starts_total 1.0")
          .contains("# TYPE herald_cluster_members gauge");
    }
  }

  @Test
  void metricsPort_otherPath_isNotServed() throws Exception {
    assertThat(get(metricsPort, "state").statusCode()).isEqualTo(404);
  }

  @Test
  void state_sectionOfAComponent_isShown() throws Exception {
    speaker
        .process()
        .context()
        .state()
        .section(StateSection.SPREAD, () -> new JsonPrimitive("here"));

    assertThat(get("state").body()).contains("\"spread\":\"here\"", "\"cluster\":{");
  }

  @Test
  void ready_componentIsNotReady_is500AndStillAlive() throws Exception {
    var state = speaker.process().context().state();
    state.readiness("test", () -> "no wire");
    try {
      assertThat(get("ready").statusCode()).isEqualTo(500);
      assertThat(get("alive").statusCode()).isEqualTo(200);
    } finally {
      state.readiness("test", () -> "");
    }
    await().until(() -> get("ready").statusCode() == 200);
  }

  @Test
  void alive_componentIsUnrecoverable_is500() throws Exception {
    var state = speaker.process().context().state();
    state.liveness("test", () -> "wedged");
    try {
      assertThat(get("alive").statusCode()).isEqualTo(500);
    } finally {
      state.liveness("test", () -> "");
    }
  }

  /** The counters of spread addresses come from nft, which can take seconds on a busy node. */
  @ParameterizedTest
  @ValueSource(strings = {"metrics", "state"})
  void alive_whileOtherRequestsAreBlocked_answers(String path) throws Exception {
    var context = speaker.process().context();
    var value = new CompletableFuture<Integer>();
    context.state().section(StateSection.RINGS, () -> new JsonPrimitive(value.join()));
    GaugeWithCallback.builder()
        .name("slow_" + path)
        .callback(gauge -> gauge.call(value.join()))
        .register(context.metrics());
    var request = HttpRequest.newBuilder(uri(NETWORK.managementPort(), path)).build();
    var blocked =
        Stream.generate(() -> HTTP.sendAsync(request, BodyHandlers.discarding())).limit(8).toList();
    try {
      await()
          .during(Duration.ofSeconds(1))
          .until(() -> value.getNumberOfDependents() > 0 && get("alive").statusCode() == 200);
    } finally {
      value.complete(1);
    }
    for (var response : blocked) {
      assertThat(response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }
  }

  @Test
  void members_deleteRequest_isRefused() throws Exception {
    var request =
        HttpRequest.newBuilder(uri(NETWORK.managementPort(), "cluster/members/x")).DELETE().build();

    assertThat(HTTP.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(405);
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return get(NETWORK.managementPort(), path);
  }

  private static HttpResponse<String> get(int port, String path) throws Exception {
    return HTTP.send(HttpRequest.newBuilder(uri(port, path)).build(), BodyHandlers.ofString());
  }

  private static URI uri(int port, String path) {
    return URI.create("http://" + Loopback.host(1) + ":" + port + "/" + path);
  }

  /** Simple clients send no length, or close their side, and read until the server closes. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rawRequest_withLargeCookies_isAnswered_andTheConnectionIsClosed(boolean closesItsSide)
      throws IOException {
    try (var socket = new Socket(Loopback.host(1), NETWORK.managementPort())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      String request = "GET /metrics HTTP/1.1\r\nHost: node\r\nCookie: %s\r\n\r\n";
      socket.getOutputStream().write(request.formatted("c".repeat(30_000)).getBytes(UTF_8));
      if (closesItsSide) {
        socket.shutdownOutput();
      }

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 200")
          .contains("Connection: close", "herald_build_info");
    }
  }
}
