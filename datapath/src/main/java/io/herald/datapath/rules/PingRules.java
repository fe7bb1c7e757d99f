package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;
import static io.herald.datapath.rules.Template.elements;
import static io.herald.datapath.rules.Template.key;

import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ServedAddress;
import java.util.Collection;
import java.util.List;

/**
 * The rules that hand pings for announced addresses to the kernel, and drop what kube-proxy has not
 * translated. They apply only to frames for this node's MAC addresses, so one node answers.
 */
public final class PingRules {
  public static final String TABLE = "inet herald-ping";

  private static final String SETS =
      """
      add set $table addresses$v { type $type; }
      add set $table open$v { type $type; }
      """;

  /** It needs Linux 5.6, and so exists only if a Service has source ranges. */
  private static final String RANGES =
      "add set $table sources$v { type $type . $type; flags interval; }\n";

  private static final String OURS = " ether daddr @own meta pkttype @lease ";

  /**
   * Calico's eBPF data plane translates no packet in the middle of an unknown connection. Such a
   * packet gets a reset, because its client would otherwise wait for a node that has died. A packet
   * whose TTL shows a search under way is only dropped, because this node's ring may be reloading.
   */
  private static final String CLOSED =
      """
      $ip daddr @addresses$v%1$s%2$s $ttl != %3$d-%4$d reject with tcp reset
      $ip daddr @addresses$v%1$sdrop
      """
          .formatted(OURS, PassRules.UNKNOWN_TCP, SearchRules.WIDE_END, SearchRules.MAX_RING_START);

  private PingRules() {}

  /** The table's content; empty if no address answers ping. */
  public static String script(List<ServedAddress> table, Collection<Device> devices) {
    StringBuilder sets = new StringBuilder();
    StringBuilder answer = new StringBuilder();
    // This spares nearly all forwarded packets the lookups.
    StringBuilder closed = new StringBuilder("ct status dnat,seen-reply accept\n");
    for (IpFamily family : IpFamily.values()) {
      List<ServedAddress> all =
          table.stream()
              .filter(entry -> entry.address().family() == family && !entry.pingSources().isEmpty())
              .toList();
      if (all.isEmpty()) {
        continue;
      }
      Template template = Template.of(TABLE, family);
      sets.append(
          template.expand(
              SETS
                  + elements("$table addresses$v", all.stream().map(ServedAddress::address))
                  + elements(
                      "$table open$v",
                      all.stream().filter(PingRules::isOpen).map(ServedAddress::address))));
      answer.append(template.expand(redirect("$ip daddr @open$v")));
      String sources =
          elements(
              "$table sources$v",
              all.stream()
                  .filter(entry -> !isOpen(entry))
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
        ? ""
        : "add set "
            + TABLE
            + " own { type ether_addr; }\n"
            + elements(TABLE + " own", devices.stream().map(Device::mac))
            + sets
            + Template.natChain(TABLE + " answer", "prerouting priority -110", answer.toString())
            + chain(TABLE + " closed", Template.AFTER_FILTERS, closed.toString());
  }

  private static String redirect(String match) {
    return "$icmp type echo-request " + match + OURS + "redirect\n";
  }

  private static boolean isOpen(ServedAddress entry) {
    return entry.pingSources().get(0).prefixLength() == 0;
  }
}
