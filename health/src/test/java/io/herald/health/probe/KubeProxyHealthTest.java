package io.herald.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class KubeProxyHealthTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @ParameterizedTest
  @CsvSource({"200, true", "503, false"})
  void onlyTheSecondAddressListens_itsStatusCounts(int status, boolean healthy) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/healthz", exchange -> exchange.sendResponseHeaders(status, -1));
    server.start();
    try {
      var closed = new InetSocketAddress("127.0.0.2", server.getAddress().getPort());
      var health = new KubeProxyHealth(List.of(closed, server.getAddress()), TIMEOUT);

      assertThat(health.isHealthy()).succeedsWithin(TIMEOUT).isEqualTo(healthy);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void processHangs_itIsNotHealthy() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      var address = new InetSocketAddress(LOOPBACK, silent.getLocalPort());
      var health = new KubeProxyHealth(List.of(address), Duration.ofMillis(100));

      assertThat(health.isHealthy()).succeedsWithin(TIMEOUT).isEqualTo(false);
    }
  }
}
