package io.herald.health.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;

/**
 * Requests {@code /healthz} on a plain socket. An HTTP client would build a connection pool for
 * each port, which costs much more than the request.
 */
final class Healthz {
  private static final byte[] REQUEST = "GET /healthz HTTP/1.0\r\n\r\n".getBytes(US_ASCII);
  private static final int STATUS_LENGTH = "HTTP/1.0 200".length();

  private Healthz() {}

  /** Whether the status is 200. It blocks. */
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
