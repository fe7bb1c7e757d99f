package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.sun.net.httpserver.HttpServer;
import io.herald.bootstrap.testing.LocalSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a speaker that starts next to one that does not encrypt. */
@Tag("io")
@Tag("actors")
class CompatibilityTest {
  private static final ActorTestKit KIT = ActorTestKit.create();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  /**
   * Returns the incompatibility that is reported for the other speaker.
   *
   * @param page the HTTP status of the other speaker's page, which the first release does not have
   * @param keys the folder with this speaker's key
   */
  private String incompatibility(int page, String keys) throws IOException {
    var settings = LocalSettings.withKeys(keys);
    var network = settings.network();
    InetAddress host = InetAddress.getByName("127.0.0.1");
    HttpServer management =
        HttpServer.create(new InetSocketAddress(host, network.managementPort()), 0);
    management.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(page, -1);
          exchange.close();
        });
    management.start();
    try (ServerSocket mesh = new ServerSocket(network.meshPort(), 0, host)) {
      Thread plain = new Thread(() -> endAll(mesh));
      plain.start();
      return new Compatibility(KIT.system().classicSystem(), settings)
          .incompatibility(List.of("127.0.0.3", "127.0.0.1"))
          .orElse("");
    } finally {
      management.stop(0);
    }
  }

  /** Closes every connection, as Akka does with one that starts with unexpected data. */
  private static void endAll(ServerSocket mesh) {
    try {
      while (true) {
        try (var connection = mesh.accept()) {
          assertThat(connection.getInputStream().read()).isNotNegative();
        }
      }
    } catch (IOException e) {
      // The test is over.
    }
  }

  @ParameterizedTest
  @CsvSource({
    "404, '',    127.0.0.1 runs a release that is too old: install version 0.0.2",
    "404, /keys, '127.0.0.1 does not encrypt, and this one does: install version 0.0.2'",
    "200, /keys, '127.0.0.1 does not encrypt, and this one does: install version 0.0.2'"
  })
  void incompatibility_incompatibleSpeaker_isNamedWithTheFix(int page, String keys, String said)
      throws IOException {
    assertThat(incompatibility(page, keys)).contains(said);
  }

  @Test
  void incompatibility_previousRelease_isEmpty() throws IOException {
    assertThat(incompatibility(200, "")).isEmpty();
  }

  @Test
  void incompatibility_jvmHasAnHttpProxy_asksTheSpeakerDirectly() throws IOException {
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(502, -1);
          exchange.close();
        });
    proxy.start();
    ProxySelector original = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(proxy.getAddress()));
    try {
      assertThat(incompatibility(404, "")).contains("runs a release that is too old");
    } finally {
      ProxySelector.setDefault(original);
      proxy.stop(0);
    }
  }
}
