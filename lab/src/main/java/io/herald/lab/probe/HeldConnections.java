package io.herald.lab.probe;

import io.herald.lab.network.Host;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Connections of a client that are open while something happens. Each has half a request under way.
 */
public final class HeldConnections implements AutoCloseable {
  private static final int NUMBER = 40;
  private static final int SOCKET_TIMEOUT_MILLIS = 10_000;

  private final List<Socket> sockets = new ArrayList<>();

  private HeldConnections() {}

  /** Opens them at a web server, from {@code client}. */
  public static HeldConnections open(Host client, String address, int port) {
    HeldConnections held = new HeldConnections();
    client
        .namespace()
        .call(
            () -> {
              for (int i = 0; i < NUMBER; i++) {
                Socket socket = new Socket();
                held.sockets.add(socket);
                socket.connect(new InetSocketAddress(address, port), SOCKET_TIMEOUT_MILLIS);
                socket.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
                send(socket, "GET / HTTP/1.0\r\n");
              }
              return held;
            });
    return held;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Completes the requests; how many are not answered. */
  public long cut() {
    return sockets.stream().filter(socket -> !isAnswered(socket)).count();
  }

  private static boolean isAnswered(Socket socket) {
    try {
      send(socket, "\r\n");
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
          .startsWith("HTTP/1.1 200");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
