package io.herald.lab.probe;

import io.herald.lab.network.Host;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Client connections that are held open during an event. Each has sent half of a request. */
public final class HeldConnections implements AutoCloseable {
  public static final int NUMBER = 40;

  /** The web server closes a connection whose request makes no progress for a minute. */
  private static final int KEEP_ALIVE_SECONDS = 20;

  private static final int SOCKET_TIMEOUT_MILLIS = 10_000;

  private final List<Socket> sockets = new ArrayList<>();

  private final ScheduledExecutorService sender =
      Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon("held-connections", task));

  private HeldConnections() {}

  /** Opens the connections from {@code client} to a web server. */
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
    var unused =
        held.sender.scheduleWithFixedDelay(
            held::sendHeader, KEEP_ALIVE_SECONDS, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    return held;
  }

  private synchronized void sendHeader() {
    for (Socket socket : sockets) {
      try {
        send(socket, "Keep-Waiting: yes\r\n");
      } catch (IOException e) {
        // The connection is broken, which cut() reports.
      }
    }
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Completes the requests, and returns the number that are not answered. */
  public synchronized long cut() {
    sender.shutdown();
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
    sender.shutdown();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
