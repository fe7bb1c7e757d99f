package io.herald.bootstrap;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.herald.actors.watchdog.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks this node's kube-proxy for its health. It uses a plain socket, because a pool of HTTP
 * connections would cost every speaker memory and CPU time at rest for one status code.
 */
final class KubeProxyHealth {

  private static final int PORT = 10256;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final byte[] REQUEST = "GET /healthz HTTP/1.0\r\n\r\n".getBytes(US_ASCII);
  private static final int STATUS_LENGTH = "HTTP/1.0 200".length();

  private final List<InetSocketAddress> endpoints;
  private final int timeoutMillis;

  KubeProxyHealth(List<InetSocketAddress> endpoints, Duration timeout) {
    timeoutMillis = (int) timeout.toMillis();
    this.endpoints = endpoints;
  }

  /** Distributions bind the port to all addresses, to the loopback address or to the node's. */
  static KubeProxyHealth onNode(InetAddress node) {
    return new KubeProxyHealth(
        List.of(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT),
            new InetSocketAddress(node, PORT)),
        TIMEOUT);
  }

  /** Whether kube-proxy says that its rules are current. It does not block. */
  CompletionStage<Boolean> isHealthy() {
    return CompletableFuture.supplyAsync(
        () -> endpoints.stream().anyMatch(this::answersOk),
        task -> Threads.start("herald-kube-proxy", task));
  }

  private boolean answersOk(InetSocketAddress endpoint) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(endpoint, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.getOutputStream().write(REQUEST);
      return new String(socket.getInputStream().readNBytes(STATUS_LENGTH), US_ASCII)
          .endsWith(" 200");
    } catch (IOException e) {
      return false;
    }
  }
}
