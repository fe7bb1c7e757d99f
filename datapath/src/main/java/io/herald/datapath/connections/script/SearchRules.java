package io.herald.datapath.connections.script;

import static io.herald.datapath.kernel.script.Template.chain;

import io.herald.datapath.connections.routing.BucketRoute;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.MacAddress;
import io.herald.model.spread.SpreadAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates the nftables rules that pass a packet from node to node until one of them knows its
 * connection, which is called a search. The rules run in the prerouting hook, after the conntrack
 * lookup and before NAT. A SYN, or a packet of a known connection, goes on to kube-proxy. If no
 * node knows the connection, the last one delivers the packet, and the pod answers with a reset.
 *
 * <p>The packet's TTL counts the remaining hops. It only ever falls, so no packet can loop, even if
 * the nodes have different rules. A spread address has two kinds of search. The <em>narrow</em>
 * search asks only the likely nodes, and counts down to {@link #NARROW_END}. The <em>wide</em>
 * search asks up to {@link BucketRoute#MAX_RING} nodes, and counts from at most {@link #WIDE_START}
 * down to {@link #WIDE_END}. Any node on the way can therefore turn a narrow search into a wide one
 * by lowering the TTL.
 *
 * <p>For a layer 2 address that is not spread, TCP packets and ICMP errors go around a {@link
 * Ring}.
 */
public final class SearchRules {

  /** The TTL at which a packet is no longer passed to another node in search of its connection. */
  public static final int WIDE_END = 16;

  static final int WIDE_START = WIDE_END + BucketRoute.MAX_RING + 1;
  static final int NARROW_END = WIDE_START + 1;
  static final int NARROW_START = NARROW_END + SpreadAddress.MAX_LISTED - 1;

  /**
   * The highest TTL with which a packet starts when it is passed around a {@link Ring}. {@code
   * PingRules} assumes that a TTL from {@link #WIDE_END} to this value belongs to such a packet.
   */
  public static final int MAX_RING_START = WIDE_END + Ring.MAX_NODES;

  static final String SETS =
      """
      add set $ip $table out_of_window { type $type . inet_service . $type . inet_service; flags dynamic, timeout; timeout 2s; size 256; }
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

  /**
   * The rules that keep a packet on this node instead of passing it to another. They match a
   * connection that kube-proxy has translated or that this node has answered, an untracked packet,
   * and a SYN, which starts a new connection.
   */
  private static final String SELECT =
      """
      ct status dnat,seen-reply return
      ct state untracked return
      tcp flags & (syn | ack) == syn return
      """;

  /**
   * The declarations of the sets that keep connections alive after a layer 2 address has moved.
   *
   * <ul>
   *   <li>{@code ordinary} lists the addresses.
   *   <li>{@code flooded} lists an address for 5 s after too many of its packets belonged to no
   *       connection on any node. Its packets are not passed on during that time.
   *   <li>{@code ring_lease} turns the rules off when it expires after two minutes. Probes from
   *       other nodes renew it too, so the rules work while any speaker runs on the network
   *       segment.
   * </ul>
   */
  static final String RING_SETS =
      """
      add set $ip $table ordinary { type $type; }
      add set $ip $table flooded { type $type; flags dynamic, timeout; timeout 5s; size 65535; }
      add set $ip $table ring_lease { type pkt_type; flags dynamic, timeout; timeout 2m; size 4; }
      """;

  /**
   * The declarations of the maps for a large network segment, on which each address's packets are
   * passed among only a few nodes. {@code ring_next} maps an address to the next node. {@code
   * ring_size} maps it to the chain that allows the right number of hops.
   */
  static final String DEVICE_SETS =
      """
      add map $ip $table ring_next$d { type $type : $type; }
      add map $ip $table ring_size$d { type $type : verdict; }
      """;

  /**
   * The prerouting rules that pick out the TCP packets and ICMP errors of layer 2 addresses, which
   * may have to be passed to another node. All of the node's incoming traffic passes these rules,
   * so the first one accepts established connections, which are nearly all of it.
   */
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
   * The rules that pass a packet of an unknown connection to the next node of a {@link Ring}, until
   * the TTL shows that it has gone full circle. The packet ends on the node where it started,
   * because with {@code externalTrafficPolicy: Local} only that node may have a pod to reset the
   * connection.
   *
   * <p>If too many packets find no connection, the address is added to the set {@code flooded}.
   * That limit counts bytes as well as packets, because network cards merge many segments into one
   * packet.
   */
  private static final String AROUND_RING =
      """
      $ttl > %1$d $ttl set %1$d
      $ttl > %2$d %3$s
      %4$slimit rate over 2000/second burst 20000 packets update @flooded { $ip daddr }
      limit rate over 3 mbytes/second burst 30 mbytes update @flooded { $ip daddr }
      """;

  /**
   * The rule that drops a passed packet if it arrives from a node that should have passed it
   * elsewhere. This happens when a node has lost its nftables rules, and routes the packet back to
   * the announcing node. The packet would otherwise bounce between them until its hops run out, and
   * its connection would be reset without the right node having seen it. Dropping it makes the
   * client retransmit until the rules are back.
   */
  private static final String OUT_OF_ORDER = "$ttl <= %d ether saddr { %s } drop\n";

  /**
   * The rule that resets a connection if this node has received its packet from another node and
   * cannot pass it on, as when the output firewall drops it. Delivering the packet is not enough:
   * with {@code externalTrafficPolicy: Local} this node may have no pod, and kube-proxy would drop
   * the packet silently.
   */
  private static final String RESET_BLOCKED =
      "$ttl > %d $ttl < %d " + Template.UNKNOWN_TCP + " reject with tcp reset\n";

  /**
   * The rules that keep a TCP packet on this node if conntrack classifies it as invalid, for
   * example because it is outside the window. They are used only with {@code
   * nf_conntrack_tcp_loose}. With that setting, an ACK of an unknown connection counts as new, so
   * an invalid one must match a connection on this node. That connection may be closed, so the
   * first rule lists it for {@code StaleConnections}.
   */
  private static final String OUT_OF_WINDOW =
      """
      ct state invalid tcp flags & (fin | syn | rst) == 0 add @out_of_window { $ip saddr . tcp sport . $ip daddr . tcp dport }
      ct state invalid tcp flags & (fin | syn | rst) == 0 return
      """;

  private static final String TCP =
      """
      $ttl >= %d $ip daddr @narrow_addresses meta priority @narrow_routes goto search_narrow
      %s
      meta priority @incomplete drop
      $ttl %d ct state invalid drop
      """
          .formatted(NARROW_END, search("tcp", WIDE_START, WIDE_END), WIDE_END);

  private SearchRules() {}

  /**
   * Returns the script for the chains that pass a packet of a spread address from node to node
   * until one knows its connection.
   */
  static String chains(boolean tcpLoose) {
    return ttlChains()
        + chain("$ip $table search_udp", search("udp", WIDE_START, WIDE_END))
        + chain(
            "$ip $table search_narrow",
            search("narrow", NARROW_START, NARROW_END) + "\nct state invalid drop")
        + chain(
            "$ip $table search",
            skipKnownConnections(tcpLoose) + "meta l4proto udp goto search_udp\n" + TCP)
        + chain(
            "$ip $table spread",
            "$ip saddr $prober goto probe\njump search\nmeta priority set none");
  }

  /**
   * Returns the script for the chains that send a packet of a layer 2 address to the {@link Ring}
   * of its interface, if this node does not know the packet's connection. The script also renews
   * the timeout of these rules.
   */
  static String ringEntryChains(Template template, List<Device> devices, boolean tcpLoose) {
    return template.expand("add chain $ip $table ring$d\n", devices)
        + template.expand(
            chain(
                    "$ip $table search_ordinary",
                    skipKnownConnections(tcpLoose) + template.expand(ON_DEVICE, devices))
                + "flush set $ip $table ring_lease\nadd element $ip $table ring_lease { host }\n");
  }

  /**
   * Returns the script for the chain that passes a packet of an unknown connection to the next
   * node, which is the first of {@link Ring#members}. The chain is empty if there is no such node.
   */
  static String ring(Ring ring, boolean canReject) {
    if (!ring.byAddress().isEmpty()) {
      return addressRings(canReject);
    }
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
    return chain(
        "$ip $table ring$d",
        (unexpected.isEmpty() ? "" : OUT_OF_ORDER.formatted(start, unexpected))
            + around(start, ring.members().get(0).nextHop().toString(), canReject));
  }

  /**
   * Returns the script for the chains that pass a packet of an unknown connection among its
   * address's owner, standbys and former owners. The packet gets enough hops for two laps, because
   * the nodes load a new plan at different moments, and may then disagree about how many nodes take
   * part.
   */
  private static String addressRings(boolean canReject) {
    return IntStream.rangeClosed(2, Ring.MAX_NODES_OF_ADDRESS)
            .mapToObj(
                size ->
                    chain(
                        "$ip $table ring$d_" + size,
                        around(WIDE_END + 2 * size, "$ip daddr map @ring_next$d", canReject)))
            .collect(Collectors.joining())
        + chain("$ip $table ring$d", "$ip daddr vmap @ring_size$d");
  }

  private static String around(int start, String nextHop, boolean canReject) {
    String resetBlocked = canReject ? RESET_BLOCKED.formatted(WIDE_END, start) : "";
    return AROUND_RING.formatted(start, WIDE_END, PassRules.passTo(nextHop), resetBlocked);
  }

  /**
   * Returns the script for the prerouting base chain. A packet that the ingress rules have marked
   * as belonging to a spread address goes to the chains for spreading. Only the other packets are
   * considered for a {@link Ring}.
   */
  static String hook(boolean spreads, boolean hasRings) {
    String toSpread = "meta priority & ff00:0 == " + Schema.routeId(0) + " goto spread\n";
    return chain(
        "$ip $table prerouting",
        "prerouting priority -160",
        (spreads ? toSpread : "") + (hasRings ? TO_RING : ""));
  }

  /**
   * Returns the rules that return from the current chain for a packet that belongs on this node.
   * The rules after them see only packets of connections that this node does not know.
   */
  private static String skipKnownConnections(boolean tcpLoose) {
    return SELECT + (tcpLoose ? OUT_OF_WINDOW : "");
  }

  /**
   * Returns an nftables verdict that jumps to a chain which sets the packet's TTL to the given
   * value.
   */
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
