package io.herald.bootstrap.connections;

import akka.actor.ActorSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the number of inbound connections on one port, so that clients that connect and send
 * nothing cannot lock others out. Thread-safe.
 *
 * <p>A connection that sends nothing is closed after {@link #GRACE_PERIOD}. One that has sent data
 * gets up to {@link #MAX_EXTENSIONS} further periods to complete its TLS handshake. When the limit
 * is reached, the connection that has been idle longest is closed. A new connection is therefore
 * always accepted, and a flood of idle connections only displaces other idle ones.
 */
public final class ConnectionLimiter {

  /**
   * How long a new connection may stay open without sending anything. A real client sends its first
   * bytes at once, or within a second or two on an overloaded node.
   */
  public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * The number of times that {@link #GRACE_PERIOD} is renewed for a connection that has sent data
   * but is still in its TLS handshake. Concurrent handshakes on an overloaded node can take longer
   * than one period, and closing them would only make them start over.
   */
  private static final int MAX_EXTENSIONS = 11;

  private final int max;
  private final Consumer<Runnable> scheduler;

  /**
   * The tracked connections in the order of eviction: the one that has been idle longest is first.
   */
  private final Set<Connection> connections = new LinkedHashSet<>();

  /**
   * Creates a limiter for {@code max} connections. {@code scheduler} must run each task that it is
   * given once, after {@link #GRACE_PERIOD}.
   */
  ConnectionLimiter(int max, Consumer<Runnable> scheduler) {
    this.max = max;
    this.scheduler = scheduler;
  }

  public static ConnectionLimiter of(ActorSystem system, int max) {
    return new ConnectionLimiter(
        max, task -> system.scheduler().scheduleOnce(GRACE_PERIOD, task, system.dispatcher()));
  }

  /** The handle through which the owner of a tracked connection reports its activity. */
  public final class Connection {
    private final Runnable close;

    private boolean hasData;
    private int extensions;

    private Connection(Runnable close) {
      this.close = close;
    }

    /**
     * Records that data has arrived on this connection. This extends its grace period, and makes it
     * the last one to be closed when the port reaches its connection limit.
     */
    public void onData() {
      synchronized (connections) {
        hasData = true;
        if (connections.remove(this)) {
          connections.add(this);
        }
      }
    }

    /**
     * Stops counting this connection toward the limit, because it has closed or has completed its
     * TLS handshake.
     */
    public void release() {
      synchronized (connections) {
        connections.remove(this);
      }
    }

    private void closeIfIdle() {
      boolean extend;
      synchronized (connections) {
        if (!connections.contains(this)) {
          return;
        }
        extend = hasData && extensions++ < MAX_EXTENSIONS;
        if (!extend) {
          connections.remove(this);
        }
      }
      if (extend) {
        scheduler.accept(this::closeIfIdle);
      } else {
        close.run();
      }
    }
  }

  /**
   * Starts to track a newly accepted connection, and closes the longest idle one if that exceeds
   * the limit.
   *
   * @param close closes the new connection; the limiter calls it at most once, on any thread
   */
  public Connection enter(Runnable close) {
    Connection connection = new Connection(close);
    List<Connection> evicted = new ArrayList<>();
    synchronized (connections) {
      connections.add(connection);
      var longest = connections.iterator();
      while (connections.size() > max) {
        evicted.add(longest.next());
        longest.remove();
      }
    }
    evicted.forEach(idle -> idle.close.run());
    scheduler.accept(connection::closeIfIdle);
    return connection;
  }
}
