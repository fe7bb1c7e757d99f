package io.herald.cluster;

import io.herald.lab.network.Daemon;
import io.herald.lab.node.Node;
import io.herald.lab.router.Frr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The FRR that a node runs by itself, with a neighbor and a prefix of its own. */
final class NodesFrr implements AutoCloseable {
  /** What it announces, whatever Herald does. */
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

  /** Starts it, with its sockets where Debian's packages have them. */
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

  /** What bgpd has in its configuration. */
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
