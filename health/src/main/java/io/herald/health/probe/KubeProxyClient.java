package io.herald.health.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Queries kube-proxy on the healthCheckNodePort of a Service with {@code externalTrafficPolicy:
 * Local}. After the Service's pods change, the allocator uses this to find out whether a node's
 * kube-proxy already knows a new local pod, which makes the node eligible for the address.
 */
public final class KubeProxyClient {
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final int THREADS = 8;

  /**
   * The request for a proxy's health. Without the header, a Cilium agent reports a failure while it
   * cannot reach the API server, although it forwards as before. kube-proxy ignores the header.
   */
  private static final String REQUEST =
      "GET %s HTTP/1.0\r\nrequire-k8s-connectivity: false\r\n\r\n";

  private static final int STATUS_LENGTH = "HTTP/1.0 200".length();

  /**
   * The threads that send the HTTP requests. Their queue is unbounded but cannot grow for long,
   * because a request that times out while it is queued is never sent.
   */
  private final Executor pool = Threads.pool("herald-proxy-check", THREADS, Integer.MAX_VALUE);

  /**
   * Returns whether kube-proxy on {@code host} sends a Service's traffic to a ready pod on its own
   * node. The stage fails after {@link #TIMEOUT} without a result.
   *
   * @param port the Service's healthCheckNodePort
   */
  public CompletionStage<Boolean> serves(String host, int port) {
    return CompletableFuture.supplyAsync(
            () -> answersOk(new InetSocketAddress(host, port), TIMEOUT), pool)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns whether the TCP port accepts a connection. The call blocks for up to {@code timeout}.
   */
  static boolean accepts(InetSocketAddress endpoint, Duration timeout) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(endpoint, (int) timeout.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether {@code GET /healthz} has the status 200. The call blocks. */
  static boolean answersOk(InetSocketAddress endpoint, Duration timeout) {
    return status(endpoint, "/healthz", timeout).endsWith(" 200");
  }

  /**
   * Returns whether kube-proxy's rules are up to date. Its {@code /healthz} also fails on a node
   * that is being deleted, so {@code /livez} then decides. Other proxies do not have that path.
   */
  static boolean isLive(InetSocketAddress endpoint, Duration timeout) {
    String health = status(endpoint, "/healthz", timeout);
    return (health.endsWith(" 503") ? status(endpoint, "/livez", timeout) : health)
        .endsWith(" 200");
  }

  /**
   * Returns a response up to its status code, or an empty string if there is none. It uses a plain
   * socket, because an HTTP client would build a connection pool for each port, which costs much
   * more than the request.
   */
  static String status(InetSocketAddress endpoint, String path, Duration timeout) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(endpoint, (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      socket.getOutputStream().write(REQUEST.formatted(path).getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(STATUS_LENGTH), US_ASCII);
    } catch (IOException e) {
      return "";
    }
  }
}
