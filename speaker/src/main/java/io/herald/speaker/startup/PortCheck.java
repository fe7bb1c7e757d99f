package io.herald.speaker.startup;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.speaker.settings.Settings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;

/** Checks at startup that this process can listen on the configured ports. */
public final class PortCheck {
  private PortCheck() {}

  public static void check(Settings settings) {
    var network = settings.network();
    check(network.bindHost(), network.meshPort(), "herald.network.mesh-port", "on every node");
    check(
        network.bindHost(),
        network.managementPort(),
        "herald.network.management-port",
        "on every node");
    if (settings.metrics().port() != 0) {
      check(network.bindHost(), settings.metrics().port(), "herald.metrics.port", "or --port");
    }
  }

  private static void check(String host, int port, String key, String where) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port), 1);
    } catch (BindException e) {
      throw new StartException(ExitCode.UNAVAILABLE, reason(host, port, key, where), e);
    } catch (IOException e) {
      var message = key + ": cannot listen on " + host + " port " + port + ": " + e.getMessage();
      throw new StartException(ExitCode.UNAVAILABLE, message, e);
    }
  }

  private static String reason(String host, int port, String key, String where) {
    if (!isOurs(host)) {
      return ("herald.network.host: %s is not on any interface of this node; give the node's own address"
              + " (in a manifest: fieldRef status.hostIP) or leave it empty")
          .formatted(host);
    }
    return ("%1$s: TCP port %2$s on %3$s is taken by another program; find it with"
            + " \"ss -ltnp 'sport = :%2$s'\" and stop it (another speaker, MetalLB's perhaps?), or"
            + " set %1$s to a free port %4$s")
        .formatted(key, port, host, where);
  }

  private static boolean isOurs(String host) {
    try {
      var address = InetAddress.getByName(host);
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }
}
