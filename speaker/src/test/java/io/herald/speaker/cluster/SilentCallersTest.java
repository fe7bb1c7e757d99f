package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.model.testing.FreePorts;
import io.herald.model.testing.TestProcess;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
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

/** Tests what a pod can do to a speaker by connecting to its ports and sending nothing. */
@Tag("actors")
@Tag("slow")
class SilentCallersTest {

  /** More connections than Akka HTTP accepts at a time. */
  private static final int MORE_THAN_AKKA_TAKES = 1100;

  /** More connections than a speaker keeps open on one port. */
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
  void silentConnections_areClosedSoon_andBlockNoOtherClient() throws Exception {
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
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

  /** On this port the client goes silent before any HTTP is exchanged. */
  @Test
  @Tag("tools")
  void silentConnections_toTheTlsMetricsPort_areClosedSoon() throws Exception {
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    int metrics = FreePorts.next();
    var one =
        start(
            1,
            Map.of("HERALD_METRICS_PORT", "" + metrics, "HERALD_METRICS_TLS_FOLDER", "" + folder));
    await().until(() -> one.up().size() == 1);

    connect(metrics, MANY);

    var scrape =
        TestProcess.of(
                "curl", "-fksSm", "30", "https://" + Loopback.host(1) + ":" + metrics + "/metrics")
            .run();
    assertThat(scrape.output()).contains("herald_build_info");
    // This is sooner than Akka's own idle timeout.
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
