package io.herald.speaker.http;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Limits the number of open HTTP connections, and the total size of the responses on those
 * connections. A new connection is always accepted. When a limit is exceeded, the oldest connection
 * of the client that uses most is aborted, so a flood displaces only its own connections.
 * Thread-safe.
 */
final class HttpConnections {
  /**
   * The limit of open connections. It leaves room for metrics scrapers and for all speakers of a
   * large cluster, which query each other when they start at once.
   */
  static final int MAX_CONNECTIONS = 256;

  /**
   * The size limit of the responses on all open connections together. A single response may exceed
   * it.
   */
  static final long MAX_UNSENT_BYTES = 16 << 20;

  /**
   * While the node itself has at most this many connections, none of them is aborted to enforce
   * {@link #MAX_CONNECTIONS}. The kubelet's probes therefore survive a flood from many addresses.
   */
  static final int RESERVED_FOR_NODE = 8;

  final class Connection {
    private final InetAddress client;
    private final boolean fromNode;
    private final Runnable abort;
    private long unsentBytes;

    private Connection(InetAddress client, boolean fromNode, Runnable abort) {
      this.client = client;
      this.fromNode = fromNode;
      this.abort = abort;
    }

    /**
     * Adds to the size of this connection's response, which counts toward {@link #MAX_UNSENT_BYTES}
     * until the connection closes.
     */
    void onResponse(long bytes) {
      change(() -> unsentBytes += bytes);
    }

    void onClose() {
      change(() -> open.remove(this));
    }
  }

  /** The open connections, oldest first. */
  private final Set<Connection> open = new LinkedHashSet<>();

  /**
   * Records a new connection.
   *
   * @param fromNode whether the client has an address of this node, as the kubelet does
   * @param abort resets the connection. It is called at most once, on any thread
   */
  Connection add(InetAddress client, boolean fromNode, Runnable abort) {
    Connection connection = new Connection(client, fromNode, abort);
    change(() -> open.add(connection));
    return connection;
  }

  private void change(Runnable change) {
    List<Connection> evicted = new ArrayList<>();
    synchronized (open) {
      change.run();
      for (var next = surplus(); next.isPresent(); next = surplus()) {
        open.remove(next.get());
        evicted.add(next.get());
      }
    }
    evicted.forEach(connection -> connection.abort.run());
  }

  /**
   * Returns the connection to abort if there are too many open connections, or if their responses
   * are too large in total.
   */
  private Optional<Connection> surplus() {
    if (open.size() > MAX_CONNECTIONS) {
      List<Connection> candidates = new ArrayList<>(open);
      if (open.stream().filter(connection -> connection.fromNode).count() <= RESERVED_FOR_NODE) {
        candidates.removeIf(connection -> connection.fromNode);
      }
      return oldestOfLargestClient(candidates, connection -> 1);
    }
    List<Connection> sending = open.stream().filter(each -> each.unsentBytes > 0).toList();
    return sending.size() > 1
            && sending.stream().mapToLong(each -> each.unsentBytes).sum() > MAX_UNSENT_BYTES
        ? oldestOfLargestClient(sending, connection -> connection.unsentBytes)
        : Optional.empty();
  }

  private static Optional<Connection> oldestOfLargestClient(
      List<Connection> connections, ToLongFunction<Connection> cost) {
    Map<InetAddress, Long> costs = new HashMap<>();
    connections.forEach(each -> costs.merge(each.client, cost.applyAsLong(each), Long::sum));
    Long largest = Collections.max(costs.values());
    return connections.stream().filter(each -> largest.equals(costs.get(each.client))).findFirst();
  }
}
