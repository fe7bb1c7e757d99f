package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import java.util.List;

/**
 * The rules that pass a packet to another node, and notice when this node's firewall drops it.
 *
 * <p>{@code dup} sends a copy through the output hook before the next rule runs. The last chain of
 * that hook records the copy's flow, and the original is dropped only if its flow is recorded.
 * Otherwise the original is delivered here, so that the client gets a reset instead of silence.
 * Probes cannot find such a filter, because their source and port are not a client's.
 *
 * <p>The postrouting hook would also notice a filter in that hook, but every forwarded packet would
 * have to pass the chain.
 */
final class PassRules {

  private static final String FLOW = "$ip saddr . $ip daddr . meta l4proto . th dport";

  static final String SETS =
      """
      add set $ip $table passed { type $type . $type . inet_proto . inet_service; flags dynamic, timeout; timeout 1s; size 65535; }
      add set $ip $table overflowed { type inet_proto; flags dynamic, timeout; timeout 1s; size 256; }
      add chain $ip $table confirm_passed
      """;

  /** While the set of flows is full, every copy counts as sent, because nearly all of them are. */
  private static final String RECORD =
      """
      update @passed { %s } accept
      update @overflowed { meta l4proto }
      """
          .formatted(FLOW);

  private static final String CONFIRM =
      """
      %s @passed drop
      meta l4proto @overflowed drop
      """
          .formatted(FLOW);

  /**
   * Matches a TCP packet in the middle of a connection that conntrack has never seen. An invalid
   * packet does not match, because it may belong to a working connection.
   */
  static final String UNKNOWN_TCP = "ct state new tcp flags & (syn | rst) == 0";

  private PassRules() {}

  /**
   * Returns the statements that pass a packet to a next hop. The next rule sees the packet only if
   * its copy could not leave this node.
   */
  static String passTo(String nextHop) {
    return "dup to " + nextHop + " device meta iif jump confirm_passed";
  }

  /** Returns the chains of one IP family. The statements of {@link #passTo} need them. */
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
