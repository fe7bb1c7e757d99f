package io.herald.lab;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.ApiServerOptions;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.net.Credentials;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The API server and the two ways to reach it. Hosts on the lab's LAN use the address of the
 * server's host, where a listening socket forwards to the server's Unix-domain socket. The user's
 * kubectl uses the loopback interface of the machine's own namespace. Thread-safe.
 */
public final class ControlPlane implements AutoCloseable {
  private static final int PORT = 6443;
  private static final int CONNECT_MILLIS = 1000;
  private static final String COMMANDS_KUBECONFIG = "kubeconfig-lan";

  private final ApiServer api;
  private final Path socket;
  private final Path folder;
  private final ApiRelays commandRelays = new ApiRelays();
  private volatile @Nullable Host host;
  private @Nullable Relay relay;
  private boolean down;

  private ControlPlane(ApiServer api, Path socket, Path folder) {
    this.api = api;
    this.socket = socket;
    this.folder = folder;
  }

  /**
   * Starts the server. It is not reachable from the LAN until {@link #connect} is called.
   *
   * @param addresses the server's addresses on the LAN
   */
  static ControlPlane start(Path folder, List<String> addresses) {
    try {
      Files.createDirectories(folder);
      var socket = folder.resolve("api.sock");
      var options = ApiServerOptions.local(folder).named(addressesAfterLoopback(addresses));
      return new ControlPlane(ApiServer.start(options.withSocket(socket)), socket, folder);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the API server", e);
    }
  }

  /** The first name is the one in the kubeconfig, which is for the machine's own namespace. */
  private static List<String> addressesAfterLoopback(List<String> addresses) {
    var names = new ArrayList<String>();
    names.add("127.0.0.1");
    names.addAll(addresses);
    return names;
  }

  /** Makes the server reachable from the LAN on the given host. */
  synchronized void connect(Host where) {
    host = where;
    api.reachPodsThrough(task -> where.namespace().call(task));
    ApiServerService.create(api, where.clusterAddresses().ipv4(), PORT);
    listen();
  }

  /** Connects the server again after a power-on, which recreates the host's network. */
  synchronized void reconnect() {
    if (!down) {
      hangUp();
      listen();
      api.faults().up();
    }
  }

  /** Whether a host can reach the server over the LAN. */
  boolean isReachedFrom(Host from) {
    var where = Objects.requireNonNull(host);
    var address = new InetSocketAddress(where.clusterAddresses().ipv4(), PORT);
    return from.namespace()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(address, CONNECT_MILLIS);
                return true;
              } catch (IOException e) {
                return false;
              }
            });
  }

  /** The server itself, to read and write objects without HTTP. */
  public ApiServer api() {
    return api;
  }

  /** A kubeconfig that works from the machine's own namespace. */
  public Path kubeconfig() {
    return api.kubeconfig();
  }

  /** A kubeconfig for commands on this host. See {@link ApiRelays}. */
  public Path kubeconfigOn(Host from) {
    var server = Objects.requireNonNull(host).clusterAddresses().ipv4();
    commandRelays.serve(from, new InetSocketAddress(server, PORT));
    return folder.resolve(COMMANDS_KUBECONFIG);
  }

  /** The speakers' own kubeconfig. A relay would hide lost packets and refused connections. */
  Path speakersKubeconfig() {
    return folder.resolve("speakers.conf");
  }

  /** The folder with the token and the certificate that a pod has mounted. */
  Path serviceAccount() {
    return folder;
  }

  /** The environment variables that a pod uses to find the server. */
  Map<String, String> podEnvironment() {
    return Map.of(
        "KUBERNETES_SERVICE_HOST", Objects.requireNonNull(host).clusterAddresses().ipv4(),
        "KUBERNETES_SERVICE_PORT", Integer.toString(PORT));
  }

  /**
   * Stops the server. All connections are closed and new ones are refused, but the objects are
   * kept.
   */
  public synchronized void stop() {
    down = true;
    silence();
  }

  /** Restarts the server, if it was stopped. */
  public synchronized void start() {
    if (down) {
      down = false;
      reconnect();
    }
  }

  /** Simulates a power loss of the server's host. */
  synchronized void silence() {
    api.faults().down();
    hangUp();
  }

  private void listen() {
    var where = host;
    if (where == null) {
      return;
    }
    var address = where.clusterAddresses().ipv4();
    var target = UnixDomainSocketAddress.of(socket);
    relay =
        where
            .namespace()
            .call(() -> Relay.start(new InetSocketAddress(address, PORT), target, new Gate()));
    try {
      Credentials.writeKubeconfig(
          speakersKubeconfig(), "https://" + address + ":" + PORT, api.authorityPem());
      Credentials.writeKubeconfig(
          folder.resolve(COMMANDS_KUBECONFIG), ApiRelays.URL, api.authorityPem());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void hangUp() {
    var old = relay;
    relay = null;
    if (old != null) {
      try {
        old.close();
      } catch (IOException e) {
        throw new LabException("cannot close the way to the API server", e);
      }
    }
  }

  @Override
  public synchronized void close() {
    commandRelays.close();
    hangUp();
    try {
      api.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
