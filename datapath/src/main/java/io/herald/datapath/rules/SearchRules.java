package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import io.herald.model.net.MacAddress;
import io.herald.model.spread.SpreadAddress;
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

  /** The TTL with which a search begins in a ring of 24 speakers. */
  static final int MAX_RING_START = WIDE_END + 24;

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

  /**
   * The search ends where it began, because under policy Local only that node may have a pod. The
   * flood limit counts bytes too, because network cards merge many segments into one packet.
   */
  private static final String AROUND_RING =
      """
      $ttl > %1$d $ttl set %1$d
      $ttl > %2$d %3$s
      %4$slimit rate over 2000/second burst 20000 packets update @flooded { $ip daddr }
      limit rate over 3 mbytes/second burst 30 mbytes update @flooded { $ip daddr }
      """;

  /**
   * A member that has lost its rules routes a packet back to the announcing node. The packet is
   * dropped there until the rules are back, because it would circle until the search ends, and its
   * connection would be reset without its node having seen it.
   */
  private static final String OUT_OF_ORDER = "$ttl <= %d ether saddr { %s } drop\n";

  /**
   * A node in the middle of a search resets a packet that it could not pass on. Under policy Local
   * it may have no pod, and kube-proxy would then drop the packet silently.
   */
  private static final String RESET_BLOCKED =
      "$ttl > %d $ttl < %d " + PassRules.UNKNOWN_TCP + " reject with tcp reset\n";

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

  /** Returns the chain that passes a packet to the first member of a ring. */
  static String ring(Ring ring, boolean canReject) {
    if (ring.members().isEmpty()) {
      return chain("$ip $table ring$d", "");
    }
    int start = WIDE_END + ring.members().size() + 1;
    String unexpected =
        ring.unexpectedSenders().stream()
            .flatMap(peer -> peer.macs().stream())
            .map(MacAddress::toString)
            .distinct()
            .collect(Collectors.joining(", "));
    String pass = PassRules.passTo(ring.members().get(0).nextHop().toString());
    return chain(
        "$ip $table ring$d",
        (unexpected.isEmpty() ? "" : OUT_OF_ORDER.formatted(start, unexpected))
            + AROUND_RING.formatted(
                start, WIDE_END, pass, canReject ? RESET_BLOCKED.formatted(WIDE_END, start) : ""));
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
        $ttl > %3$d $ttl <= %2$d %4$s\
        """
        .formatted(maps, start, end, PassRules.passTo("meta priority map @" + maps + "_next"));
  }
}
