package io.herald.health.probe;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.herald.health.forwarding.ProxyAnswer;
import io.herald.health.probe.KubeProxyHealth.Answers;
import io.herald.health.probe.KubeProxyHealth.Ports;
import io.herald.model.report.CiliumAgent;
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

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @ParameterizedTest
  @CsvSource({
    "200, eth0, HEALTHY",
    "200, cilium_host, CILIUM_HEALTHY",
    "503, eth0, NONE",
    "503, cilium_host, RUNS",
    "200, bpfin.cali, CALICO_HEALTHY",
    "503, bpfin.cali, CALICO_NOT_HEALTHY"
  })
  void onlyTheSecondAddressListens_itsStatusCounts(int status, String link, ProxyAnswer answer)
      throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/healthz", exchange -> exchange.sendResponseHeaders(status, -1));
    server.createContext("/livez", exchange -> exchange.sendResponseHeaders(status, -1));
    server.start();
    try {
      var closed = new InetSocketAddress("127.0.0.2", server.getAddress().getPort());
      var both = List.of(closed, server.getAddress());
      var health = new KubeProxyHealth(new Ports(both, List.of(), both), link::equals, TIMEOUT);
      var cilium =
          link.equals("cilium_host")
              ? (status == 200 ? CiliumAgent.HEALTHY : CiliumAgent.DOWN)
              : CiliumAgent.UNKNOWN;
      assertThat(health.check()).succeedsWithin(TIMEOUT).isEqualTo(new Answers(answer, cilium));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void processHangs_itIsNotHealthy() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      var address = new InetSocketAddress(LOOPBACK, silent.getLocalPort());
      var health =
          new KubeProxyHealth(
              new Ports(List.of(address), List.of(), List.of()),
              link -> false,
              Duration.ofMillis(100));

      assertThat(health.check()).succeedsWithin(TIMEOUT).isEqualTo(Answers.NONE);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, cilium_host, RUNS",
    "false, cilium_host, ONLY_EBPF",
    "false, eth0, NONE",
    "false, bpfin.cali, CALICO_NOT_HEALTHY"
  })
  void healthPortIsClosed_theMetricsPortShowsThatItRuns(
      boolean metrics, String link, ProxyAnswer answer) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      var open = new InetSocketAddress(LOOPBACK, server.getLocalPort());
      var closed = new InetSocketAddress("127.0.0.2", server.getLocalPort());
      var health =
          new KubeProxyHealth(
              new Ports(List.of(closed), List.of(metrics ? open : closed), List.of()),
              link::equals,
              TIMEOUT);
      assertThat(health.check().thenApply(Answers::kubeProxy))
          .succeedsWithin(TIMEOUT)
          .isEqualTo(answer);
    }
  }

  @ParameterizedTest
  @CsvSource({"200, HEALTHY", "503, NONE"})
  void healthzFails_asOnANodeThatIsBeingDeleted_livezDecides(int status, ProxyAnswer answer)
      throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/healthz", exchange -> exchange.sendResponseHeaders(503, -1));
    server.createContext("/livez", exchange -> exchange.sendResponseHeaders(status, -1));
    server.start();
    try {
      var ports = new Ports(List.of(server.getAddress()), List.of(), List.of());
      var health = new KubeProxyHealth(ports, "eth0"::equals, TIMEOUT);
      assertThat(health.check())
          .succeedsWithin(TIMEOUT)
          .isEqualTo(new Answers(answer, CiliumAgent.UNKNOWN));
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "200, false, cilium_host, CILIUM_ALONE",
    "503, false, cilium_host, CILIUM_ALONE",
    "200, true, cilium_host, CILIUM_HEALTHY",
    "200, false, eth0, HEALTHY"
  })
  void healthPortWithoutLivez_isCiliumsOwn_unlessKubeProxyServesMetrics(
      int status, boolean metrics, String link, ProxyAnswer answer) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/healthz", exchange -> exchange.sendResponseHeaders(status, -1));
    server.start();
    try {
      var open = List.of(server.getAddress());
      var health =
          new KubeProxyHealth(
              new Ports(open, metrics ? open : List.of(), List.of()), link::equals, TIMEOUT);
      assertThat(health.check().thenApply(Answers::kubeProxy))
          .succeedsWithin(TIMEOUT)
          .isEqualTo(answer);
    } finally {
      server.stop(0);
    }
  }
}
