package io.herald.cluster.nodefailures;

import io.herald.lab.node.Node;
import java.util.List;
import java.util.regex.Pattern;

/** Counts the forwarding probes that arrive at the nodes. */
final class ProbeCounter {
  private static final String TABLE =
      """
      table inet probe-counter {
        chain prerouting {
          type filter hook prerouting priority -400;
          ip daddr 10.244.0.0/16 return
          ip6 daddr fd00:10:244::/48 return
          tcp sport 64000-64063 tcp flags syn / syn,ack counter
        }
      }
      """;

  private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

  private final List<Node> nodes;
  private final long since;

  /** Starts counting. */
  ProbeCounter(List<Node> nodes) {
    this.nodes = nodes;
    nodes.forEach(
        node -> node.namespace().runWithInput(TABLE, "nft", "-f", "-").orThrow("nft on " + node));
    since = System.nanoTime();
  }

  /** Stops counting, and returns the probes per second in the whole cluster. */
  double stop() {
    double seconds = (System.nanoTime() - since) / 1e9;
    long probes = 0;
    for (var node : nodes) {
      var listed =
          node.namespace().run("nft", "list", "table", "inet", "probe-counter").orThrow("nft list");
      probes += PACKETS.matcher(listed).results().mapToLong(n -> Long.parseLong(n.group(1))).sum();
      node.namespace().run("nft", "delete", "table", "inet", "probe-counter");
    }
    return probes / seconds;
  }
}
