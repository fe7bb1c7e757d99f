package io.herald.cluster.spread;

import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.network.Sleep;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Connections to the pods' echo port. Each has its own thread, which sends a byte, waits for the
 * echo, and pauses for 200 ms. On the stream port, it only receives. Not thread-safe.
 */
public final class EchoConnections implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int CONNECT_TIMEOUT_MILLIS = 3000;

  /** The pool starts one thread for each connection, up to this number. */
  private static final int MAX_THREADS = 200;

  /** How a connection ended. */
  public enum Ending {
    FINISHED,
    RESET,
    /** An echo did not arrive within the timeout. */
    HUNG,
    /** The pod closed the connection, as it does when it terminates. */
    CLOSED,
    NOT_CONNECTED
  }

  /**
   * The result of one connection.
   *
   * @param node the node of its pod, or an empty string if it did not connect
   * @param at when it ended, as {@link System#nanoTime()}
   */
  public record Outcome(String node, Ending ending, long at) {}

  /** What a connection has done so far. */
  public record Progress(Greeting greeting, int echoes) {}

  private final Supplier<Socket> sockets;
  private final InetSocketAddress server;
  private final Duration echoTimeout;
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(MAX_THREADS);
  private final List<Future<Outcome>> started = new ArrayList<>();

  /**
   * @param sockets creates an unconnected socket on the client
   */
  public EchoConnections(Supplier<Socket> sockets, InetSocketAddress server, Duration echoTimeout) {
    this.sockets = sockets;
    this.server = server;
    this.echoTimeout = echoTimeout;
  }

  /** Opens a connection after a delay. It keeps sending while the condition holds. */
  public void start(Duration delay, Predicate<Progress> condition) {
    started.add(threads.schedule(() -> run(condition), delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Waits until all connections have ended. */
  public List<Outcome> await() {
    return started.stream().map(EchoConnections::outcome).toList();
  }

  public boolean haveEnded() {
    return started.stream().allMatch(Future::isDone);
  }

  /** Returns at once. A connection that has not ended counts as hung, and has no node. */
  public List<Outcome> outcomesSoFar() {
    var hung = new Outcome("", Ending.HUNG, System.nanoTime());
    return started.stream().map(each -> each.isDone() ? outcome(each) : hung).toList();
  }

  private static Outcome outcome(Future<Outcome> connection) {
    try {
      return Patience.get(connection, "a connection to end");
    } catch (ExecutionException e) {
      throw new LabException("the client failed: " + e.getCause(), e);
    }
  }

  private Outcome run(Predicate<Progress> condition) {
    try (var socket = sockets.get()) {
      // A reset at the end removes the connection from the nodes' conntrack tables at once.
      socket.setSoLinger(true, 0);
      socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
      socket.connect(server, CONNECT_TIMEOUT_MILLIS);
      var in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      var greeting = Greeting.parse(Objects.requireNonNullElse(in.readLine(), ""));
      var ending = exchange(socket, in, greeting, condition);
      return new Outcome(greeting.node(), ending, System.nanoTime());
    } catch (IOException e) {
      return new Outcome("", Ending.NOT_CONNECTED, System.nanoTime());
    }
  }

  private Ending exchange(
      Socket socket, BufferedReader in, Greeting greeting, Predicate<Progress> condition) {
    try {
      socket.setSoTimeout((int) echoTimeout.toMillis());
      for (int echoes = 0; condition.test(new Progress(greeting, echoes)); echoes++) {
        if (server.getPort() != Target.STREAM_PORT) {
          socket.getOutputStream().write('.');
        }
        if (in.read() != '.') {
          return Ending.CLOSED;
        }
        Sleep.during(PAUSE);
      }
      return Ending.FINISHED;
    } catch (SocketTimeoutException e) {
      return Ending.HUNG;
    } catch (IOException e) {
      return Ending.RESET;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
