package io.herald.datapath.local.script;

import static io.herald.datapath.kernel.script.Template.chain;
import static io.herald.datapath.kernel.script.Template.elements;
import static io.herald.datapath.kernel.script.Template.key;

import io.herald.datapath.connections.script.SearchRules;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.AddressSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Generates the nftables rules that make announced addresses answer ping. They redirect an echo
 * request to the node itself, whose kernel replies. They also drop all other packets for these
 * addresses that kube-proxy has not translated, such as those for unused ports. The rules match
 * only frames for this node's MAC addresses, so only one node answers even if a switch floods the
 * frame.
 */
public final class PingRules {
  public static final String TABLE = "inet herald-ping";

  private static final String SETS =
      """
      add set $table addresses$v { type $type; }
      add set $table open$v { type $type; }
      """;

  /**
   * The declaration of the set of client networks that may ping each address. A set of concatenated
   * intervals needs Linux 5.6, so it is declared only if a Service has {@code
   * loadBalancerSourceRanges}.
   */
  private static final String RANGES =
      "add set $table sources$v { type $type . $type; flags interval; }\n";

  private static final String OURS = " ether daddr @own meta pkttype @lease ";

  /**
   * The rules that discard packets for an announced address that no proxy has translated to a pod.
   *
   * <p>A packet from the middle of an unknown TCP connection is answered with a reset. Calico's
   * eBPF data plane does not translate such packets, so the client would otherwise keep waiting for
   * a node that has died. The exception is a packet whose TTL shows that nodes are passing it
   * around in search of its connection. That packet is only dropped, because this node may be
   * reloading the rules that would pass it on.
   */
  private static final String CLOSED =
      """
      $ip daddr @addresses$v%1$s%2$s $ttl != %3$d-%4$d $ip saddr != $prober reject with tcp reset
      $ip daddr @addresses$v%1$sdrop
      """
          .formatted(OURS, Template.UNKNOWN_TCP, SearchRules.WIDE_END, SearchRules.MAX_RING_START);

  private PingRules() {}

  /**
   * Returns the content of the nftables table for ping, which is empty if no address answers ping.
   */
  public static TableContent content(
      AddressMap<NodeRulesAddress> table, Collection<Device> devices) {
    AddressSet pinged = table.addressesWhere(entry -> !entry.pingSources().isEmpty());
    AddressSet open = table.addressesWhere(PingRules::isOpen);
    Map<String, AddressSet> addresses = new HashMap<>();
    StringBuilder sets = new StringBuilder();
    StringBuilder answer = new StringBuilder();
    // Accept translated and answered connections in the first rule, so that nearly all forwarded
    // packets skip the set lookups.
    StringBuilder closed = new StringBuilder("ct status dnat,seen-reply accept\n");
    for (IpFamily family : IpFamily.values()) {
      AddressSet all = pinged.of(family);
      if (all.isEmpty()) {
        continue;
      }
      Template template = Template.of(TABLE, family);
      sets.append(template.expand(SETS));
      addresses.put(NftNames.set("addresses", family), all);
      addresses.put(NftNames.set("open", family), open.of(family));
      answer.append(template.expand(redirect("$ip daddr @open$v")));
      String sources =
          elements(
              "$table sources$v",
              all.minus(open).stream()
                  .map(table::get)
                  .flatMap(
                      entry ->
                          entry.pingSources().stream()
                              .map(source -> key(entry.address(), source))));
      if (!sources.isEmpty()) {
        sets.append(template.expand(RANGES + sources));
        answer.append(template.expand(redirect("$ip daddr . $ip saddr @sources$v")));
      }
      closed.append(template.expand(CLOSED));
    }
    return sets.isEmpty()
        ? TableContent.NONE
        : new TableContent(
            "add set "
                + TABLE
                + " own { type ether_addr; }\n"
                + elements(TABLE + " own", devices.stream().map(Device::mac))
                + sets
                + Template.natChain(
                    TABLE + " answer", "prerouting priority -110", answer.toString())
                + chain(TABLE + " closed", Template.AFTER_FILTERS, closed.toString()),
            addresses);
  }

  /** Returns the number of addresses that answer ping with this {@link #content}. */
  public static int count(TableContent content) {
    return Stream.of(IpFamily.values())
        .mapToInt(
            family ->
                content
                    .sets()
                    .getOrDefault(NftNames.set("addresses", family), AddressSet.EMPTY)
                    .size())
        .sum();
  }

  /** Returns whether a change of the allocator's table can change the {@link #content}. */
  public static boolean isAffectedBy(AddressMap.Change<NodeRulesAddress> change) {
    return change.before() == null
        || change.after() == null
        || !change.before().pingSources().equals(change.after().pingSources());
  }

  private static String redirect(String match) {
    return "$icmp type echo-request " + match + OURS + "redirect\n";
  }

  private static boolean isOpen(NodeRulesAddress entry) {
    return !entry.pingSources().isEmpty() && entry.pingSources().get(0).prefixLength() == 0;
  }
}
