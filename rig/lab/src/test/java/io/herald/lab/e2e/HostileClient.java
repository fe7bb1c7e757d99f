package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.keys.Keyring;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * The lab's client, as it sends oversized or endless input to the TCP ports of one speaker. Its
 * connections stay open until it is closed.
 */
final class HostileClient implements AutoCloseable {
  static final int MANAGEMENT_PORT = 8558;
  static final int REMOTING_PORT = 7946;

  /** The timeout of the kubelet's liveness probe. */
  private static final int TIMEOUT_MILLIS = 10_000;

  private static final int TLS_HANDSHAKE_RECORD = 22;

  private final Lab lab;
  private final String speaker;
  private final List<Socket> sockets = new ArrayList<>();

  HostileClient(Lab lab, Node node) {
    this.lab = lab;
    this.speaker = node.host().addresses().ipv4();
  }

  /** Requests a page as an ordinary client does, and returns the HTTP status. */
  int status(String path) {
    return onClient(
        () -> {
          try (Socket socket = connect(MANAGEMENT_PORT)) {
            send(socket, request(path, "Connection: close\r\n") + "\r\n");
            return Integer.parseInt(text(socket.getInputStream().readAllBytes()).split(" ", 3)[1]);
          }
        });
  }

  /**
   * Sends one ordinary request, and then one with {@code Connection} headers of 8 kB each. Asserts
   * that the speaker ends the connection without serving the second request.
   */
  void sendConnectionHeaders(int count) {
    String responses =
        onClient(
            () -> {
              Socket socket = connect(MANAGEMENT_PORT);
              send(socket, request("/alive", "") + "\r\n" + request("/alive", ""));
              for (int i = 0; i < count; i++) {
                send(socket, connectionHeader(i));
              }
              send(socket, "\r\n");
              return readUntilEnd(socket);
            });
    assertThat(responses.split("HTTP/1.1 200", -1)).hasSizeLessThanOrEqualTo(2);
  }

  /**
   * Begins requests with 480 kB of headers each, and does not end them. Asserts that the speaker
   * ends each connection.
   */
  void sendLargeHeaders(int count) {
    String headers =
        IntStream.range(0, 60)
            .mapToObj(HostileClient::connectionHeader)
            .collect(Collectors.joining());
    onClient(
        () -> {
          List<Socket> opened = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            opened.add(connect(MANAGEMENT_PORT));
            send(opened.get(i), request("/alive", headers));
          }
          for (Socket socket : opened) {
            assertThat(readUntilEnd(socket)).isEmpty();
          }
          return null;
        });
  }

  /** Sends complete requests with 50 malformed headers each, which Akka HTTP would log. */
  void sendMalformedHeaders(int count) {
    String headers = ("Accept: " + "\\".repeat(200) + "\r\n").repeat(50) + "Connection: close\r\n";
    onClient(
        () -> {
          for (int i = 0; i < count; i++) {
            try (Socket socket = connect(MANAGEMENT_PORT)) {
              send(socket, request("/alive", headers) + "\r\n");
              readUntilEnd(socket);
            }
          }
          return null;
        });
  }

  /**
   * Requests {@code /metrics} with the token, which makes the page large. It then closes the
   * sending side, and never reads the responses.
   */
  void requestMetricsWithoutReading(int port, int count) {
    String token = SpeakerKey.TOKEN_HEADER + ": " + token() + "\r\n";
    onClient(
        () -> {
          for (int i = 0; i < count; i++) {
            Socket socket = connect(port);
            send(socket, request("/metrics", token) + "\r\n");
            socket.shutdownOutput();
            Thread.sleep(Duration.ofMillis(10).toMillis());
          }
          return null;
        });
  }

  /**
   * Requests the speaker's cluster summary, so that the speaker asks back, and answers with {@code
   * Connection} headers of 8 kB each.
   */
  void answerSummaryRequest(int headers) {
    onClient(
        () -> {
          try (ServerSocket server = new ServerSocket(MANAGEMENT_PORT)) {
            server.setSoTimeout((int) Cluster.WAIT_TIMEOUT.toMillis());
            String nonce = "Herald-Nonce: " + "0".repeat(32) + "\r\n";
            send(connect(MANAGEMENT_PORT), request("/herald/cluster", nonce) + "\r\n");
            Socket socket = server.accept();
            sockets.add(socket);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            send(socket, "HTTP/1.1 200 OK\r\n");
            for (int i = 0; i < headers; i++) {
              send(socket, connectionHeader(i));
            }
            return readUntilEnd(socket);
          }
        });
  }

  /** Begins TLS handshakes and abandons them. Returns how many the speaker has worked on. */
  int beginHandshakes(int port, int count) {
    return onClient(
        () -> {
          var engine = SSLContext.getDefault().createSSLEngine();
          engine.setUseClientMode(true);
          var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
          engine.wrap(ByteBuffer.allocate(0), hello);
          int answered = 0;
          for (int i = 0; i < count; i++) {
            try (Socket socket = connect(port)) {
              send(socket, text(hello.array()).substring(0, hello.position()));
              answered += firstByte(socket) == TLS_HANDSHAKE_RECORD ? 1 : 0;
            }
          }
          return answered;
        });
  }

  /** Returns a header of 8 kB, which differs for each number so that no parser can cache it. */
  private static String connectionHeader(int number) {
    return "Connection: " + "a,".repeat(3990) + "n" + number + "\r\n";
  }

  private static int firstByte(Socket socket) throws SocketTimeoutException {
    try {
      return socket.getInputStream().read();
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException reset) {
      return -1;
    }
  }

  /** Returns what the speaker sends until it closes or resets the connection. */
  private static String readUntilEnd(Socket socket) throws SocketTimeoutException {
    StringBuilder received = new StringBuilder();
    for (int next = firstByte(socket); next >= 0; next = firstByte(socket)) {
      received.append((char) next);
    }
    return received.toString();
  }

  private String token() {
    var secret = lab.api().get("v1", "Secret", "herald-system", "herald-speakers").orElseThrow();
    var files = new HashMap<String, byte[]>();
    secret
        .path("data")
        .properties()
        .forEach(
            file -> files.put(file.getKey(), Base64.getDecoder().decode(file.getValue().asText())));
    try {
      return Keyring.read(files).newest().token();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String request(String path, String headers) {
    return "GET " + path + " HTTP/1.1\r\nHost: " + speaker + "\r\n" + headers;
  }

  private Socket connect(int port) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress(speaker, port), TIMEOUT_MILLIS);
    return socket;
  }

  /** Sends text, unless the speaker has reset the connection, which the next read then shows. */
  private static void send(Socket socket, String text) {
    try {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException reset) {
      // The caller decides whether a reset is the right result.
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private <T> T onClient(Callable<T> task) {
    return lab.clientHost().namespace().call(task);
  }

  @Override
  public void close() {
    try {
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
