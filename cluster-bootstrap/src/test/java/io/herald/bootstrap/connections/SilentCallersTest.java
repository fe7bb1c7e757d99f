package io.herald.bootstrap.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.actors.testing.FreePorts;
import io.herald.bootstrap.Loopback;
import io.herald.bootstrap.SpeakerThread;
import io.herald.bootstrap.keys.KeytoolGenerator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a pod can do to a speaker by connecting to its ports and saying nothing. */
@Tag("actors")
class SilentCallersTest {

  /** More than Akka HTTP takes at a time. */
  private static final int MORE_THAN_AKKA_TAKES = 1100;

  /** More than may stay. */
  private static final int MANY = 300;

  /** The timeout of the kubelet's readiness probe. */
  private static final Duration PROBE = Duration.ofSeconds(5);

  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();
  private final List<Socket> silent = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void close() throws IOException {
    for (Socket socket : silent) {
      socket.close();
    }
    speakers.forEach(SpeakerThread::close);
  }

  private SpeakerThread start(int number, Map<String, String> more) {
    var speaker = new SpeakerThread(network.settings(more, number, 1, 2));
    speakers.add(speaker);
    return speaker;
  }

  private void connect(int port, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      var socket = new Socket();
      silent.add(socket);
      socket.connect(new InetSocketAddress(Loopback.host(1), port));
    }
  }

  @Test
  void silentConnections_endSoon_andKeepNobodyOut() throws Exception {
    for (var file : KeytoolGenerator.generate(Instant.now(), folder).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    int metrics = FreePorts.next();
    var keys = Map.of("HERALD_ENCRYPTION_FOLDER", folder.toString());
    var more = new HashMap<>(keys);
    more.put("HERALD_METRICS_PORT", "" + metrics);
    var one = start(1, more);
    // The first requests load many classes, which can outlast a probe on a busy machine.
    await()
        .ignoreExceptions()
        .until(
            () -> get(network.managementPort(), "ready") == 200 && get(metrics, "metrics") == 200);

    connect(network.meshPort(), MANY);
    connect(network.managementPort(), MORE_THAN_AKKA_TAKES);
    connect(metrics, MANY);

    assertThat(get(network.managementPort(), "alive")).isEqualTo(200);
    assertThat(get(network.managementPort(), "ready")).isEqualTo(200);
    assertThat(get(metrics, "metrics")).isEqualTo(200);
    var two = start(2, keys);
    await().until(() -> one.up().size() == 2 && two.up().size() == 2);
    // Akka's default for idle connections is a minute.
    await()
        .atMost(Duration.ofSeconds(45))
        .until(() -> silent.stream().allMatch(SilentCallersTest::hasEnded));
  }

  /** There the silence comes before anything of HTTP. */
  @Test
  void silentConnections_toThePortForMetricsOverTls_endSoon() throws Exception {
    for (var file : KeytoolGenerator.generate(Instant.now(), folder).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    int metrics = FreePorts.next();
    var one =
        start(
            1,
            Map.of("HERALD_METRICS_PORT", "" + metrics, "HERALD_METRICS_TLS_FOLDER", "" + folder));
    await().until(() -> one.up().size() == 1);

    connect(metrics, MANY);

    // Sooner than Akka's own limit for connections on which nothing happens.
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> silent.stream().allMatch(SilentCallersTest::hasEnded));
  }

  private static int get(int port, String path) throws Exception {
    var uri = URI.create("http://" + Loopback.host(1) + ":" + port + "/" + path);
    var request = HttpRequest.newBuilder(uri).timeout(PROBE).build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode();
  }

  private static boolean hasEnded(Socket socket) {
    try {
      socket.setSoTimeout(1);
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
