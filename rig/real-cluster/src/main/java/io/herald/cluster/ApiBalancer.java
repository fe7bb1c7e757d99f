package io.herald.cluster;

import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Namespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * One address in front of several API servers, for kubectl and for nodes without a control plane.
 * Like the k3s load balancer, it uses one server until that server fails a health check, then
 * closes its connections and uses another. Thread-safe.
 */
final class ApiBalancer implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final int CHECK_TIMEOUT_MILLIS = 500;

  private final InetSocketAddress address;
  private final List<InetSocketAddress> servers;
  private InetSocketAddress server;
  private Relay relay;
  private volatile boolean relayIsClosed;
  private volatile boolean closed;

  private ApiBalancer(InetSocketAddress address, List<InetSocketAddress> servers)
      throws IOException {
    this.address = address;
    this.servers = List.copyOf(servers);
    server = servers.get(0);
    relay = Relay.start(address, server, new Gate());
  }

  /** Listens on this address in the namespace until the balancer is closed. */
  static ApiBalancer start(
      Namespace namespace, InetSocketAddress address, List<InetSocketAddress> servers) {
    // A thread inherits the namespace of the thread that starts it.
    return namespace.call(
        () -> {
          var balancer = new ApiBalancer(address, servers);
          var checks = new Thread(balancer::checkUntilClosed, "api-balancer");
          checks.setDaemon(true);
          checks.start();
          return balancer;
        });
  }

  private void checkUntilClosed() {
    while (!closed) {
      if (relayIsClosed || !accepts(server)) {
        servers.stream()
            .filter(other -> !other.equals(server))
            .filter(ApiBalancer::accepts)
            .findFirst()
            .ifPresent(this::switchTo);
      }
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
    }
  }

  private static boolean accepts(InetSocketAddress server) {
    try (var socket = new Socket()) {
      socket.connect(server, CHECK_TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized void switchTo(InetSocketAddress next) {
    if (!closed) {
      try {
        relay.close();
        relay = Relay.start(address, next, new Gate());
        server = next;
        relayIsClosed = false;
      } catch (IOException e) {
        // The port stays in use until the old relay's thread has woken up. The next check tries
        // again.
        relayIsClosed = true;
      }
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    relay.close();
  }
}
