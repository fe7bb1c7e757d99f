package io.herald.lab.fault;

import io.herald.lab.network.Daemon;
import io.herald.lab.network.Lan;
import io.herald.lab.node.Node;
import io.herald.lab.node.PerlScripts;
import java.time.Duration;
import java.util.Map;

/**
 * Throttles a node's LAN link, and saturates it in both directions with TCP streams to the switch.
 */
final class Saturation {
  private static final String SCRIPT = "bulk.pl";
  private static final int FIRST_PORT = 5200;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private Saturation() {}

  /** Returns an action that ends the saturation. */
  static Runnable start(Lan lan, Node node) {
    var address = lan.router().ipv4();
    var port = Integer.toString(FIRST_PORT + node.number());
    var log = node.logs().resolve("bulk.log");
    var server =
        new Daemon(
            "the bulk server for " + node,
            lan::namespace,
            PerlScripts.command(node, SCRIPT, "listen", address, port),
            Map.of(),
            log);
    var client =
        new Daemon(
            "the bulk client on " + node,
            node::namespace,
            PerlScripts.command(node, SCRIPT, "connect", address, port),
            Map.of(),
            log);
    lan.throttle(node.host());
    server.start();
    client.start();
    return () -> {
      client.terminate(STOP_TIMEOUT);
      server.terminate(STOP_TIMEOUT);
      lan.decongest(node.host());
    };
  }
}
