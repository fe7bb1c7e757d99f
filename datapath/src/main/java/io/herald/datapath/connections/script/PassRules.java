package io.herald.datapath.connections.script;

import static io.herald.datapath.kernel.script.Template.chain;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import java.util.List;

/**
 * Generates the nftables rules that pass a packet to another node, and that notice when this node's
 * own firewall drops the packet on its way out.
 *
 * <p>The {@code dup} statement sends a copy of the packet through the output hook before the next
 * rule runs. The last chain of that hook records the copy's flow, and the original is dropped only
 * if its flow was recorded. Otherwise the original is delivered on this node, so that the client
 * gets a reset instead of a hanging connection. Herald's probes cannot find such a firewall rule,
 * because their source address and port are not those of a client.
 *
 * <p>Recording the flow in the postrouting hook would also notice a filter in that hook, but every
 * packet that the node forwards would then have to pass the chain.
 */
final class PassRules {

  private static final String FLOW = "$ip saddr . $ip daddr . meta l4proto . th dport";

  static final String SETS =
      """
      add set $ip $table passed { type $type . $type . inet_proto . inet_service; flags dynamic, timeout; timeout 1s; size 65535; }
      add set $ip $table overflowed { type inet_proto; flags dynamic, timeout; timeout 1s; size 256; }
      add set $ip $table dropped { type $type; flags dynamic, timeout; timeout 10m; size 64; }
      add chain $ip $table confirm_passed
      """;

  /**
   * The rules that record that the copy of a packet for another node has passed this node's output
   * firewall. If the set of flows is full, they record only the protocol. Every copy then counts as
   * sent, which is right for nearly all of them.
   */
  private static final String RECORD =
      """
      update @passed { %s } accept
      update @overflowed { meta l4proto }
      """
          .formatted(FLOW);

  /**
   * The rules that drop a packet once its copy has left for another node. If the copy has not left,
   * this node's firewall has probably dropped it. The last rule then records the destination, so
   * that the speaker can warn of it.
   */
  private static final String CONFIRM =
      """
      %s @passed drop
      meta l4proto @overflowed drop
      update @dropped { $ip daddr }
      """
          .formatted(FLOW);

  private PassRules() {}

  /**
   * Returns the nftables statements that send a copy of a packet to another node and drop the
   * original. The next rule sees the packet only if the copy could not leave this node.
   */
  static String passTo(String nextHop) {
    return "dup to " + nextHop + " device meta iif jump confirm_passed";
  }

  /**
   * Returns the script for the chains that detect whether this node's firewall drops the packets
   * that Herald passes to other nodes. {@link #passTo} sends a copy of a client's packet. One
   * chain, at the end of the output hook, records the copy's flow, and another drops the original
   * only if that record exists.
   */
  static String chains(Template template, List<Device> devices) {
    String select =
        "$ip daddr @ordinary goto record_passed\n"
            + template.expand("$ip daddr @addresses$d goto record_passed\n", devices);
    return template.expand(
        chain("$ip $table confirm_passed", CONFIRM)
            + chain("$ip $table record_passed", RECORD)
            + chain("$ip $table select_passed", "$ip saddr $prober accept\n" + select)
            + chain(
                "$ip $table leaving",
                "output priority 500",
                "ct state untracked goto select_passed"));
  }
}
