package io.herald.bootstrap.connections;

import akka.actor.ActorSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the connections of a port. A connection that sends nothing is closed after a grace period.
 * At the limit, the longest idle one is closed, so a new connection is always accepted and idle
 * ones only displace each other. Thread-safe.
 */
public final class ConnectionLimiter {

  /** A first request takes a few packets, or a second or two on an overloaded node. */
  public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

  /**
   * The extra grace periods for a TLS handshake in progress. Many concurrent handshakes on an
   * overloaded node can take longer than one, and closing them would only make them start over.
   */
  private static final int MAX_EXTENSIONS = 11;

  private final int max;
  private final Consumer<Runnable> scheduler;

  /** The connections, with the longest idle one first. */
  private final Set<Connection> connections = new LinkedHashSet<>();

  /** {@code scheduler} runs a task once, after {@link #GRACE_PERIOD}. */
  ConnectionLimiter(int max, Consumer<Runnable> scheduler) {
    this.max = max;
    this.scheduler = scheduler;
  }

  public static ConnectionLimiter of(ActorSystem system, int max) {
    return new ConnectionLimiter(
        max, task -> system.scheduler().scheduleOnce(GRACE_PERIOD, task, system.dispatcher()));
  }

  /** One connection. */
  public final class Connection {
    private final Runnable close;
    private boolean hasRequest;
    private boolean hasData;
    private int extensions;

    private Connection(Runnable close) {
      this.close = close;
    }

    /** Records that data has arrived. The connection gets more time and is evicted last. */
    public void onData() {
      synchronized (connections) {
        hasData = true;
        if (connections.remove(this)) {
          connections.add(this);
        }
      }
    }

    /** Records a complete request, after which the grace period no longer applies. */
    public void onRequest() {
      synchronized (connections) {
        hasRequest = true;
        onData();
      }
    }

    /** Stops tracking the connection, because it has closed or is now trusted. */
    public void release() {
      synchronized (connections) {
        connections.remove(this);
      }
    }

    private void closeIfIdle() {
      boolean extend;
      synchronized (connections) {
        if (hasRequest || !connections.contains(this)) {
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

  /** Tracks a new connection. {@code close} closes it, at most once and on any thread. */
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
    evicted.forEach(one -> one.close.run());
    scheduler.accept(connection::closeIfIdle);
    return connection;
  }
}
