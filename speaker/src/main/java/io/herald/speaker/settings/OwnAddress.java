package io.herald.speaker.settings;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Finds the IP address at which other speakers reach this node. */
final class OwnAddress {
  private OwnAddress() {}

  /**
   * Returns the setting {@code herald.network.host}, or the source address of the default route if
   * that setting is empty.
   */
  static String find(Section network) {
    var host = network.text("host");
    if (!host.isEmpty()) {
      if (isWildcard(host)) {
        network.problem(
            "host", host + " is not an address that others can reach; give the node's own");
      }
      return host;
    }
    // Ask the kernel which source address it would use for a remote IPv4 or IPv6 host. The
    // destinations are reserved for documentation, and no packet is sent to them.
    return sourceAddressFor("198.51.100.1")
        .or(() -> sourceAddressFor("2001:db8::1"))
        .orElseGet(
            () -> {
              network.problem(
                  "host",
                  "not set, and there is no default route to derive it from; give the node's"
                      + " address by HERALD_NETWORK_HOST (in a manifest: fieldRef status.hostIP)");
              return "127.0.0.1";
            });
  }

  private static Optional<String> sourceAddressFor(String destination) {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(destination), 9));
      var local = socket.getLocalAddress();
      return local.isAnyLocalAddress() || local.isLoopbackAddress()
          ? Optional.empty()
          : Optional.of(local.getHostAddress());
    } catch (IOException | java.io.UncheckedIOException e) {
      return Optional.empty();
    }
  }

  private static boolean isWildcard(String host) {
    return host.equals("0.0.0.0") || host.equals("::");
  }
}
