package io.herald.cluster.updates;

import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Open connections to echo servers. Each sends a byte every 50 ms, and waits for it to return. */
public final class Conversations {
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** A connection that is silent for this long counts as broken. */
  private static final int SOCKET_TIMEOUT_MILLIS = 10_000;

  private final List<CompletableFuture<Boolean>> survived = new ArrayList<>();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean over;

  /**
   * What the connections observed.
   *
   * @param longest the longest wait for an answer that arrived
   */
  public record Result(int held, long cut, Duration longest) {}

  private Conversations() {}

  /** Opens {@code each} connections from the client to every server. */
  public static Conversations open(Host client, List<InetSocketAddress> servers, int each) {
    var sockets = new ArrayList<Socket>();
    for (var server : servers) {
      for (int i = 0; i < each; i++) {
        sockets.add(client.namespace().call(() -> connect(server)));
      }
    }
    var all = new Conversations();
    for (var socket : sockets) {
      all.survived.add(
          CompletableFuture.supplyAsync(() -> all.talk(socket), Conversations::startThread));
    }
    return all;
  }

  private static Socket connect(InetSocketAddress server) throws IOException {
    var socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
      socket.connect(server, SOCKET_TIMEOUT_MILLIS);
      // The server's accept queue is short, so it has to accept this connection before the next one
      // arrives.
      echo(socket);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw new LabException("no echo from " + server, e);
    }
  }

  private static void startThread(Runnable task) {
    var thread = new Thread(task, "conversation");
    thread.setDaemon(true);
    thread.start();
  }

  private boolean talk(Socket socket) {
    try (socket) {
      for (boolean last = false; !last; LockSupport.parkNanos(PAUSE.toNanos())) {
        last = over;
        long sent = System.nanoTime();
        echo(socket);
        longestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void echo(Socket socket) throws IOException {
    socket.getOutputStream().write('.');
    if (socket.getInputStream().read() < 0) {
      throw new EOFException();
    }
  }

  /** Sends once more on each connection, and closes them. */
  public Result end() {
    over = true;
    long cut = survived.stream().filter(future -> !future.join()).count();
    return new Result(survived.size(), cut, Duration.ofNanos(longestNanos.get()));
  }
}
