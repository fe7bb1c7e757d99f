package io.herald.speaker.http;

import akka.actor.typed.ActorSystem;
import akka.management.javadsl.AkkaManagement;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.keys.ServerEngines;
import io.herald.bootstrap.keys.SpeakerKeys;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves Akka Management's and Herald's routes on the speaker's address, and on the loopback
 * interface, where users on the node can list the cluster's members. If the speakers have a key,
 * the port also accepts TLS, so that Prometheus need not send the token in plain text.
 */
public final class ManagementPort {
  private static final Logger log = LoggerFactory.getLogger(ManagementPort.class);
  private static final String LOOPBACK = "127.0.0.1";

  private ManagementPort() {}

  /**
   * Opens the management port, which stays open until {@code system} terminates. If only the
   * additional listener on 127.0.0.1 fails, that is logged and the speaker continues.
   */
  public static void open(
      ActorSystem<?> system, BootstrapSettings.Network network, SpeakerKeys keys) {
    Optional<Supplier<SSLEngine>> tls =
        keys.areUsed() ? Optional.of(new ServerEngines(keys::current)::create) : Optional.empty();
    var http = new HttpPort(system, AkkaManagement.get(system).getRoutes(), tls, true);
    int port = network.managementPort();
    http.listen(network.bindHost(), port).toCompletableFuture().join();
    if (!isOnLoopback(network.bindHost())) {
      http.listen(LOOPBACK, port)
          .exceptionally(
              failure -> {
                log.atInfo()
                    .addKeyValue("reason", failure.getMessage())
                    .addKeyValue("address", LOOPBACK + ":" + port)
                    .log("another program has this port on the loopback interface");
                return null;
              });
    }
  }

  /**
   * Returns whether a socket that is bound to this IP address also accepts connections on the
   * loopback interface, as one bound to 0.0.0.0 does.
   */
  private static boolean isOnLoopback(String host) {
    try {
      var address = InetAddress.getByName(host);
      return address.isAnyLocalAddress() || address.isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
