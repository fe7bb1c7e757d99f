package io.herald.cluster.spread;

import io.herald.lab.network.Host;
import io.herald.lab.network.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Open connections, each with a record of its pod. They take turns sending a byte, which the pod
 * echoes. One thread serves them all, so that even a thousand connections take little CPU time from
 * the cluster.
 */
public final class OpenConnections implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(20);

  /** Each connection sends once in this many ticks. */
  private static final int TURNS = 40;

  /** A connection counts as broken if, at the end, it has waited this long for an echo. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * How a connection ended. A connection that a terminating pod closed does not count as broken.
   *
   * @param resetAt when the client saw a reset, as {@link System#nanoTime}
   */
  public record Outcome(Target target, Greeting greeting, boolean broken, OptionalLong resetAt) {}

  private final List<Connection> connections = new ArrayList<>();
  private final Thread talker = new Thread(this::talk, "open-connections");
  private volatile boolean over;

  private OpenConnections() {}

  /** Opens {@code each} connections to every target. */
  public static OpenConnections open(Host client, List<Target> targets, int each) {
    var all = new OpenConnections();
    client
        .namespace()
        .call(
            () -> {
              try {
                for (int i = 0; i < each; i++) {
                  for (var target : targets) {
                    all.add(target);
                  }
                }
                return all;
              } catch (IOException e) {
                all.close();
                throw e;
              }
            });
    all.talker.setDaemon(true);
    all.talker.start();
    return all;
  }

  private void add(Target target) throws IOException {
    var socket =
        Sockets.connect(Sockets.ANY, target.port(Target.ECHO_PORT), Sockets.TIMEOUT_MILLIS);
    try {
      connections.add(
          new Connection(target, Greeting.parse(Sockets.readLine(socket)), socket.getChannel()));
      socket.getChannel().configureBlocking(false);
    } catch (IOException e) {
      socket.close();
      throw new IOException("no greeting from " + target, e);
    }
  }

  private void talk() {
    for (int turn = 0; !over; turn = (turn + 1) % TURNS) {
      for (int i = turn * connections.size() / TURNS;
          i < (turn + 1) * connections.size() / TURNS;
          i++) {
        connections.get(i).receive();
        connections.get(i).send();
      }
      Threads.sleep(TICK);
    }
  }

  /** Sends once more on each connection, and waits for the echoes. */
  public List<Outcome> end() {
    return end(TIMEOUT);
  }

  /** Does the same with another timeout, since TCP retransmits late after an outage. */
  public List<Outcome> end(Duration timeout) {
    stopTalking();
    connections.forEach(Connection::send);
    long deadline = System.nanoTime() + timeout.toNanos();
    var waiting = new ArrayList<>(connections);
    while (!waiting.isEmpty() && deadline - System.nanoTime() > 0) {
      Threads.sleep(TICK);
      waiting.forEach(Connection::receive);
      waiting.removeIf(connection -> !connection.isWaiting());
    }
    return connections.stream().map(Connection::outcome).toList();
  }

  private void stopTalking() {
    over = true;
    try {
      Patience.join(talker);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stopTalking();
    connections.forEach(Connection::close);
  }

  private static final class Connection {
    private final Target target;
    private final Greeting greeting;
    private final SocketChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(256);
    private int unanswered;
    private boolean podEnded;
    private OptionalLong closedAt = OptionalLong.empty();

    Connection(Target target, Greeting greeting, SocketChannel channel) {
      this.target = target;
      this.greeting = greeting;
      this.channel = channel;
    }

    void send() {
      try {
        unanswered++;
        channel.write(buffer.clear().put((byte) '.').flip());
      } catch (IOException e) {
        // The pod's last byte may have arrived before the error.
        receive();
        close();
      }
    }

    void receive() {
      try {
        int length = channel.read(buffer.clear());
        if (length < 0) {
          close();
        } else if (length > 0) {
          unanswered -= length;
          podEnded |= buffer.get(length - 1) == '!';
        }
      } catch (IOException e) {
        close();
      }
    }

    boolean isWaiting() {
      return channel.isOpen() && unanswered > 0 && !podEnded;
    }

    Outcome outcome() {
      return new Outcome(
          target, greeting, !podEnded && (unanswered > 0 || !channel.isOpen()), closedAt);
    }

    void close() {
      if (channel.isOpen()) {
        closedAt = OptionalLong.of(System.nanoTime());
      }
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
