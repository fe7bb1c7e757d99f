package io.herald.cluster;

import io.herald.lab.network.Daemon;
import io.herald.lab.node.Node;
import io.herald.lab.router.Frr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An FRR that a node runs independently of Herald, with its own neighbor and prefix. */
final class NodesFrr implements AutoCloseable {
  /** The prefix that this FRR announces, regardless of Herald. */
  static final String PREFIX = "198.51.100.0/24";

  private static final String CONFIGURATION =
      """
      router bgp 64512
       no bgp ebgp-requires-policy
       no bgp network import-check
       neighbor %s remote-as 64513
       address-family ipv4 unicast
        network %s
       exit-address-family
      """;

  private final RealCluster cluster;
  private final Node node;
  private final Path folder;
  private final List<Daemon> daemons;

  /** Starts FRR, with its sockets at the paths that Debian's packages use. */
  NodesFrr(RealCluster cluster, Node node, String neighbor) {
    this.cluster = cluster;
    this.node = node;
    folder = cluster.machine(node).disk().resolve("frr");
    daemons =
        Frr.ofRouter(folder, CONFIGURATION.formatted(neighbor, PREFIX)).entrySet().stream()
            .map(daemon -> node.daemon(daemon.getKey(), daemon.getValue(), Map.of()))
            .toList();
    daemons.forEach(Daemon::start);
    inside("mkdir -p /run/frr && mount --bind /var/frr /run/frr");
  }

  private void inside(String script) {
    var command = cluster.machine(node).inside(List.of("sh", "-c", script));
    node.namespace().run(command.toArray(String[]::new)).orThrow(script);
  }

  /** Returns the configuration of bgpd. */
  List<String> configuration() {
    return Frr.ask(node.host(), folder, "show running-config")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("%"))
        .toList();
  }

  @Override
  public void close() {
    inside("umount /run/frr");
    daemons.forEach(daemon -> daemon.terminate(Duration.ofSeconds(5)));
    daemons.forEach(node::forget);
  }
}
