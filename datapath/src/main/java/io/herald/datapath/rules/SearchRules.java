package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import io.herald.actors.spread.SpreadAddress;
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
      meta l4proto udp goto search_udp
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

  /** The chains of the IP table. */
  static String chains(boolean tcpLoose) {
    return ttlChains()
        + chain("$ip $table search_udp", search("udp", WIDE_START, WIDE_END))
        + chain(
            "$ip $table search_narrow",
            search("narrow", NARROW_START, NARROW_END) + "\nct state invalid drop")
        + chain("$ip $table search", SELECT + (tcpLoose ? OUT_OF_WINDOW : "") + TCP)
        + chain(
            "$ip $table spread",
            "$ip saddr $prober goto probe\njump search\nmeta priority set none")
        + chain(
            "$ip $table prerouting",
            "prerouting priority -160",
            "meta priority & ff00:0 == " + Schema.routeId(0) + " goto spread");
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
