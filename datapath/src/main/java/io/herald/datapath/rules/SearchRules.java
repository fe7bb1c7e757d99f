package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import io.herald.actors.spread.SpreadAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The rules that pass a packet from node to node until one knows its connection. They run after the
 * conntrack lookup and before NAT.
 *
 * <p>The TTL counts the steps, and only falls, so no packet can loop. The narrow search uses higher
 * values than the wide one, so any node that doubts its table can turn the first into the second.
 */
final class SearchRules {
  static final int WIDE_END = 16;
  static final int WIDE_START = WIDE_END + BucketRoute.MAX_RING + 1;
  static final int NARROW_END = WIDE_START + 1;
  static final int NARROW_START = NARROW_END + SpreadAddress.MAX_LISTED - 1;

  static final String SETS =
      """
      add set $ip $table incomplete { type classid; }
      add set $ip $table narrow_routes { type classid; }
      add set $ip $table narrow_addresses { type $type; }
      add map $ip $table narrow_next { type classid : $type; }
      add map $ip $table tcp_next { type classid : $type; }
      add map $ip $table udp_next { type classid : $type; }
      add map $ip $table narrow_hops { type classid : verdict; }
      add map $ip $table tcp_hops { type classid : verdict; }
      add map $ip $table udp_hops { type classid : verdict; }
      """
          + ttlChains();

  /** A connection is known if kube-proxy has translated it, or if anything here has answered. */
  private static final String SELECT =
      """
      ct status dnat,seen-reply return
      ct state untracked return
      tcp flags & (syn | ack) == syn return
      """;

  /**
   * Probes renew the lease too, so the ring works while any speaker runs on the segment. An address
   * is flooded for a while after too many of its searches have failed.
   */
  static final String RING_SETS =
      """
      add set $ip $table ordinary { type $type; }
      add set $ip $table flooded { type $type; flags dynamic, timeout; timeout 5s; size 65535; }
      add set $ip $table ring_lease { type pkt_type; flags dynamic, timeout; timeout 2m; size 4; }
      """;

  /** All of the node's traffic passes here, and nearly all of it ends at the first rule. */
  private static final String TO_RING =
      """
      ct status dnat,seen-reply accept
      $ip saddr $prober goto ring_probe
      meta l4proto tcp $ip daddr @ordinary goto search_ordinary
      $icmp type { destination-unreachable, $tooBig time-exceeded } $ip daddr @ordinary goto search_ordinary
      """;

  private static final String ON_DEVICE =
      "iifname $device ether daddr $mac meta pkttype @ring_lease $ip daddr != @flooded goto ring$d\n";

  /** The search ends where it began, because under policy Local only that node may have a pod. */
  private static final String AROUND_RING =
      """
      $ttl > %1$d $ttl set %1$d
      $ttl > %2$d dup to %3$s device meta iif drop
      limit rate over 2000/second burst 20000 packets update @flooded { $ip daddr }
      """;

  /** With tcp_loose an unknown ACK is new, so an invalid one is of a connection of this node. */
  private static final String OUT_OF_WINDOW =
      "ct state invalid tcp flags & (fin | syn | rst) == 0 return\n";

  private static final String TCP =
      """
      $ttl >= %d $ip daddr @narrow_addresses meta priority @narrow_routes goto search_narrow
      %s
      meta priority @incomplete drop
      $ttl %d ct state invalid drop
      """
          .formatted(NARROW_END, search("tcp", WIDE_START, WIDE_END), WIDE_END);

  private SearchRules() {}

  /** The chains that search for the connections of spread addresses. */
  static String chains(boolean tcpLoose) {
    return ttlChains()
        + chain("$ip $table search_udp", search("udp", WIDE_START, WIDE_END))
        + chain(
            "$ip $table search_narrow",
            search("narrow", NARROW_START, NARROW_END) + "\nct state invalid drop")
        + chain("$ip $table search", unknown(tcpLoose) + "meta l4proto udp goto search_udp\n" + TCP)
        + chain(
            "$ip $table spread",
            "$ip saddr $prober goto probe\njump search\nmeta priority set none");
  }

  /** The chains that lead the unknown packets of ordinary addresses to their interface's ring. */
  static String ordinaryChains(Template template, List<Device> devices, boolean tcpLoose) {
    return template.expand("add chain $ip $table ring$d\n", devices)
        + template.expand(
            chain(
                    "$ip $table search_ordinary",
                    unknown(tcpLoose) + template.expand(ON_DEVICE, devices))
                + "flush set $ip $table ring_lease\nadd element $ip $table ring_lease { host }\n");
  }

  /** The chain that passes a packet to the first of these nodes. */
  static String ring(List<Ring.Peer> members) {
    return chain(
        "$ip $table ring$d",
        members.isEmpty()
            ? ""
            : AROUND_RING.formatted(
                WIDE_END + members.size() + 1, WIDE_END, members.get(0).nextHop()));
  }

  /** The base chain. A packet that has the route of a spread address does not enter a ring. */
  static String hook(boolean spreads, boolean hasRings) {
    String toSpread = "meta priority & ff00:0 == " + Schema.routeId(0) + " goto spread\n";
    return chain(
        "$ip $table prerouting",
        "prerouting priority -160",
        (spreads ? toSpread : "") + (hasRings ? TO_RING : ""));
  }

  /** The rules that only the packets of unknown connections pass. */
  private static String unknown(boolean tcpLoose) {
    return SELECT + (tcpLoose ? OUT_OF_WINDOW : "");
  }

  /** The verdict that sets a packet's TTL. */
  static String setTtl(int ttl) {
    return "jump ttl" + ttl;
  }

  private static String ttlChains() {
    return IntStream.rangeClosed(WIDE_END + 1, NARROW_START)
        .mapToObj(ttl -> chain("$ip $table ttl" + ttl, "$ttl set " + ttl))
        .collect(Collectors.joining());
  }

  private static String search(String maps, int start, int end) {
    return """
        $ttl > %2$d meta priority vmap @%1$s_hops
        $ttl > %3$d $ttl <= %2$d dup to meta priority map @%1$s_next device meta iif drop\
        """
        .formatted(maps, start, end);
  }
}
