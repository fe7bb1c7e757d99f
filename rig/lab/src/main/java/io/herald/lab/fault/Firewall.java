package io.herald.lab.fault;

import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.Lan;
import io.herald.lab.node.Node;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Packet filters on a node or on its switch port, each in its own table. Every method returns an
 * action that removes the filter.
 */
final class Firewall {
  /** A hook before destination NAT, so that a rule sees the Service's address. */
  private static final String BEFORE_NAT = "prerouting priority -300";

  private static final String AFTER_NAT = "prerouting priority 0";
  private static final String OUTPUT_AFTER_NAT = "output priority 0";

  /**
   * Matches Herald's source ports. Masqueraded clients also get these ports, but their packets go
   * to pods.
   */
  private static final String SERVICE_PROBES =
      """
      ip saddr $nodes4 ip daddr != $pods4 tcp sport 61000-64999 drop
      ip6 saddr $nodes6 ip6 daddr != $pods6 tcp sport 61000-64999 drop
      """;

  private static final String AGENT_PROBES =
      """
      iif != lo ip saddr $nodes4 tcp dport { 10250, 10256 } drop
      iif != lo ip6 saddr $nodes6 tcp dport { 10250, 10256 } drop
      """;

  /** A kubelet's readiness probe starts on the pod's own node, and does not pass this hook. */
  private static final String NEW_CONNECTIONS =
      """
      iif != lo ip daddr $pods4 tcp flags syn / syn,ack drop
      iif != lo ip6 daddr $pods6 tcp flags syn / syn,ack drop
      """;

  /**
   * Matches the packets that a node passes to another, for the ports that the samples and tests
   * use. The probes of the kubelet and the speaker go to pods, so they pass.
   */
  private static final String SERVICE_PORTS =
      """
      ip daddr != $pods4 tcp dport { 7, 80, 8080 } drop
      ip6 daddr != $pods6 tcp dport { 7, 80, 8080 } drop
      """;

  private Firewall() {}

  static Runnable dropOutputToServices(Node node) {
    return load(node, List.of(node), "output-filter", OUTPUT_AFTER_NAT, SERVICE_PORTS);
  }

  static Runnable dropServiceProbes(Node node, List<Node> all) {
    return load(node, all, "firewall", BEFORE_NAT, SERVICE_PROBES);
  }

  static Runnable dropAllProbes(Node node, List<Node> all) {
    return load(node, all, "strict-firewall", BEFORE_NAT, SERVICE_PROBES + AGENT_PROBES);
  }

  static Runnable dropConnectionsToPods(Node node) {
    var own = AddressPlan.podNetwork(node.number());
    var rules = NEW_CONNECTIONS.replace("$pods4", own.ipv4()).replace("$pods6", own.ipv6());
    return load(node, List.of(node), "deaf-pods", AFTER_NAT, rules);
  }

  /** Drops all packets from or to a pod on the node's switch port, as when its tunnel is down. */
  static Runnable dropPodTraffic(Lan lan, Node node) {
    var table = "tunnel" + node.number();
    var text =
        """
        table bridge %1$s {
          chain pods {
            ip saddr 10.244.0.0/16 drop
            ip daddr 10.244.0.0/16 drop
            ip6 saddr fd00:10:244::/48 drop
            ip6 daddr fd00:10:244::/48 drop
          }
          chain port {
            type filter hook forward priority 0;
            iifname "%2$s" jump pods
            oifname "%2$s" jump pods
          }
        }
        """
            .formatted(table, node.name());
    lan.namespace().runWithInput(text, "nft", "-f", "-").orThrow("a filter on the port of " + node);
    return () -> lan.namespace().run("nft", "delete", "table", "bridge", table);
  }

  private static Runnable load(Node node, List<Node> all, String table, String hook, String rules) {
    var text =
        """
        define nodes4 = { %s }
        define nodes6 = { %s }
        define pods4 = 10.244.0.0/16
        define pods6 = fd00:10:244::/48
        table inet %s {
          chain rules {
            type filter hook %s; policy accept;
            %s
          }
        }
        """
            .formatted(
                addresses(all, HostAddresses::ipv4),
                addresses(all, HostAddresses::ipv6) + ", fe80::/10",
                table,
                hook,
                rules);
    node.namespace().runWithInput(text, "nft", "-f", "-").orThrow("a firewall on " + node);
    // After a power cycle, the table no longer exists.
    return () -> node.namespace().run("nft", "delete", "table", "inet", table);
  }

  private static String addresses(List<Node> nodes, Function<HostAddresses, String> family) {
    return nodes.stream()
        .flatMap(node -> Stream.of(node.host().addresses(), node.host().clusterAddresses()))
        .map(family)
        .distinct()
        .collect(Collectors.joining(", "));
  }
}
