package io.herald.lab;

import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Host;
import io.herald.lab.network.Namespace;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;

/**
 * Relays a loopback port of hosts on the LAN to the API server, for the commands that run there.
 * Their kubeconfig names only this port, because the LAN's addresses may belong to a real network
 * when the file is used outside the namespaces. Thread-safe.
 */
public final class ApiRelays implements AutoCloseable {
  /** No Kubernetes distribution uses this port, and it is neither ephemeral nor a node port. */
  private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 6461);

  /** The server's URL in the kubeconfig. */
  public static final String URL = "https://" + LOOPBACK.getHostString() + ":" + LOOPBACK.getPort();

  private final Set<Namespace> served = new HashSet<>();
  private final Opened relays = new Opened();

  /**
   * Makes {@link #URL} work on a host until its next power-on. The connections cross the host's
   * link, so they are subject to its faults.
   */
  public synchronized void serve(Host host, InetSocketAddress server) {
    var namespace = host.namespace();
    if (!served.contains(namespace)) {
      // The relay's threads inherit the namespace of the thread that starts them.
      relays.add(namespace.call(() -> Relay.start(LOOPBACK, server, new Gate())));
      served.add(namespace);
    }
  }

  @Override
  public synchronized void close() {
    relays.close();
  }
}
