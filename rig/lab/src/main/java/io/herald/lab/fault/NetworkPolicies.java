package io.herald.lab.fault;

import io.herald.lab.node.Node;

/**
 * Simulates NetworkPolicies for a pod's IPv4 address. As in common network plugins, they filter on
 * the pod's node, after destination NAT and before masquerading. They use the prerouting hook,
 * because a pod in the lab is an address on its node. Every method returns an action that removes
 * the policy.
 */
public final class NetworkPolicies {

  private NetworkPolicies() {}

  /**
   * Allows only the LAN's range. A connection that entered through another node has that node's
   * tunnel address as its source, and is dropped. The rig has no tunnels, so it recognizes such a
   * connection by the fact that another node translated it.
   */
  public static Runnable admitOnlyTheLan(Node node, String pod) {
    return load(node, "ip daddr " + pod + " ct state new ct status & dnat == 0 drop");
  }

  /** Denies all traffic. */
  public static Runnable denyAll(Node node, String pod) {
    return load(node, "ip daddr " + pod + " ct state new drop");
  }

  private static Runnable load(Node node, String rule) {
    var table =
        """
        table inet network-policy {
          chain prerouting {
            type filter hook prerouting priority -10; policy accept;
            %s
          }
        }
        """
            .formatted(rule);
    node.namespace().runWithInput(table, "nft", "-f", "-").orThrow("a NetworkPolicy on " + node);
    return () -> node.namespace().run("nft", "delete", "table", "inet", "network-policy");
  }
}
