package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks in the kernel's socket table that each kind of connection will be probed soon. */
@Tag("actors")
@Tag("slow")
class KeepAliveTest {

  /** The columns of {@code /proc/net/tcp}. */
  private static final int LOCAL = 1;

  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int TIMER = 5;

  private static final String ESTABLISHED = "01";
  private static final String KEEPALIVE_TIMER = "02:";
  private static final long TEN_SECONDS_IN_TICKS = 1000;

  private final Loopback network = new Loopback();
  @TempDir private Path folder;

  @ParameterizedTest(name = "encrypted: {0}")
  @ValueSource(booleans = {true, false})
  void connections_openedOrAccepted_areProbedWhenIdle(boolean encrypted) throws Exception {
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    var keys = Map.of("HERALD_ENCRYPTION_FOLDER", encrypted ? folder.toString() : "");
    try (var one = new SpeakerThread(network.settings(keys, 1, 1, 2));
        var two = new SpeakerThread(network.settings(keys, 2, 1, 2));
        var hung = new ServerSocket(0, 1, InetAddress.getByName(Loopback.host(1)));
        var hungHttp = new ServerSocket(0, 1, InetAddress.getByName(Loopback.host(1)))) {
      await().until(() -> one.up().size() == 2 && two.up().size() == 2);
      awaitProbed(REMOTE, network.meshPort());
      awaitProbed(LOCAL, network.meshPort());

      var system = one.system().orElseThrow();
      String peer = Loopback.host(1) + ":" + hung.getLocalPort();
      system.classicSystem().actorSelection("akka://herald@" + peer + "/user").tell("ping", null);
      awaitProbed(REMOTE, hung.getLocalPort());

      Http.get(system)
          .singleRequest(
              HttpRequest.GET("http://" + Loopback.host(1) + ":" + hungHttp.getLocalPort()));
      awaitProbed(REMOTE, hungHttp.getLocalPort());

      await()
          .untilAsserted(
              () -> {
                // The speaker closes a silent connection soon, so each attempt opens a new one.
                try (var silent = new Socket(Loopback.host(2), network.managementPort())) {
                  assertProbed(LOCAL, silent.getPort());
                }
              });
    }
  }

  /** Waits, because the table shows another timer while data is unacknowledged. */
  private static void awaitProbed(int end, int port) {
    await().untilAsserted(() -> assertProbed(end, port));
  }

  private static void assertProbed(int end, int port) throws IOException {
    assertThat(timers(end, port)).isNotEmpty().allMatch(KeepAliveTest::probesSoon);
  }

  private static boolean probesSoon(String timer) {
    return timer.startsWith(KEEPALIVE_TIMER)
        && Long.parseLong(timer.substring(KEEPALIVE_TIMER.length()), 16) <= TEN_SECONDS_IN_TICKS;
  }

  /** Returns the timers of the established connections that have this port at this end. */
  private static List<String> timers(int end, int port) throws IOException {
    List<String> timers = new ArrayList<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      for (String line : Files.readAllLines(Path.of(table))) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields[end].endsWith(":%04X".formatted(port)) && fields[STATE].equals(ESTABLISHED)) {
          timers.add(fields[TIMER]);
        }
      }
    }
    return timers;
  }
}
