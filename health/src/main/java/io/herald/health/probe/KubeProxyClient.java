package io.herald.health.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.herald.model.threads.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Queries the healthCheckNodePort of a Service with {@code externalTrafficPolicy: Local}. */
public final class KubeProxyClient {
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final int THREADS = 8;
  private static final byte[] REQUEST = "GET /healthz HTTP/1.0\r\n\r\n".getBytes(US_ASCII);
  private static final int STATUS_LENGTH = "HTTP/1.0 200".length();

  /** The queue cannot grow for long, because a request that times out in it is never sent. */
  private final Executor pool = Threads.pool("herald-proxy-check", THREADS, Integer.MAX_VALUE);

  /** Whether it sends the Service's traffic to a ready pod on its node. */
  public CompletionStage<Boolean> serves(String host, int port) {
    return CompletableFuture.supplyAsync(
            () -> answersOk(new InetSocketAddress(host, port), TIMEOUT), pool)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns whether the port is open. It blocks. */
  static boolean accepts(InetSocketAddress endpoint, Duration timeout) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(endpoint, (int) timeout.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether {@code /healthz} has the status 200. It blocks. An HTTP client would build a
   * connection pool for each port, which costs much more than the request.
   */
  static boolean answersOk(InetSocketAddress endpoint, Duration timeout) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(endpoint, (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      socket.getOutputStream().write(REQUEST);
      return new String(socket.getInputStream().readNBytes(STATUS_LENGTH), US_ASCII)
          .endsWith(" 200");
    } catch (IOException e) {
      return false;
    }
  }
}
