package io.herald.datapath.connections.script;

import static io.herald.datapath.kernel.script.Template.chain;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpFamily;
import io.herald.model.spread.SpreadAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Generates the nftables rules that divide the traffic of spread addresses among the nodes. They
 * run in the netdev ingress hook, before conntrack.
 *
 * <p>The rules hash each packet into one of {@link SpreadAddress#BUCKETS} buckets, and look up the
 * bucket's {@code BucketRoute}. If the frame comes from outside the cluster and another node owns
 * the bucket, {@code fwd} sends the packet there, unchanged except for its TTL.
 *
 * <p>TCP is hashed by the client's address and port. UDP, TCP fragments, and TCP with session
 * affinity are hashed by the client's address alone. An ICMP error is hashed like the packet that
 * it quotes. Other protocols are not spread.
 */
final class IngressRules {
  static final String SETS =
      """
      add set netdev $table ports$v { type $type . inet_proto . inet_service; }
      add set netdev $table flow_ports$v { type $type . inet_service; }
      add set netdev $table protocols$v { type $type . inet_proto; }
      add set netdev $table all_ports$v { type $type; }
      add set netdev $table by_client$v { type $type; }
      add set netdev $table served$v { type $type; counter; }
      add map netdev $table routes$v { type $type . classid : classid; }
      add map netdev $table owners$v { type classid : $type; }
      """;

  static final String DEVICE_SETS = "add set netdev $table addresses$d { type $type; }\n";

  /**
   * The number of buckets and the seed of the hash that assigns connections to buckets. They must
   * never change, because all nodes must compute the same hash even while they run different
   * releases.
   */
  private static final String MODULUS = "mod " + SpreadAddress.BUCKETS + " seed 0x48657261";

  private static final String BY_FLOW =
      "meta priority set jhash $ip saddr . tcp sport " + MODULUS + " goto route$d";

  private static final String BY_CLIENT =
      "meta priority set jhash $ip saddr " + MODULUS + " goto route$d";

  /**
   * The rules that pick out the packets for the ports of a spread address. Unfragmented TCP and UDP
   * packets, the common case, are hashed right here after one set lookup. Later fragments have no
   * port number, so they are matched by address and protocol.
   */
  private static final String SELECT =
      """
      $ip saddr $prober goto probe$d
      meta l4proto tcp $whole $ip daddr . tcp dport @flow_ports$v %1$s
      meta l4proto udp $ip daddr . meta l4proto . th dport @ports$v %2$s
      $ip daddr . meta l4proto . th dport @ports$v goto hash$d
      $laterFragment $ip daddr . meta l4proto @protocols$v goto hash$d
      meta l4proto { tcp, udp } $ip daddr @all_ports$v goto hash$d
      $icmp type { destination-unreachable, $tooBig time-exceeded } goto error$d
      """
          .formatted(BY_FLOW, BY_CLIENT);

  /**
   * The rules that hash the less common packets of a spread address. Fragments, and TCP with
   * session affinity, are hashed by the client's address alone, so that all fragments of a packet
   * reach the same node.
   */
  private static final String HASH =
      """
      $whole $ip daddr != @by_client$v %1$s
      meta l4proto tcp $fragment $ip daddr != @by_client$v ether saddr != @nodes jump fragment$v
      %2$s
      """
          .formatted(BY_FLOW, BY_CLIENT);

  /**
   * The rules that hash an ICMP error by the client's address and port in the packet that it
   * quotes, so that the error reaches the node that has the connection.
   */
  private static final String ERROR =
      """
      $quotedProtocol 6 $ip daddr != @by_client$v meta priority set jhash $quotedClient . $quotedPort %1$s goto route$d
      $quotedProtocol { 6, 17 } meta priority set jhash $quotedClient %1$s goto route$d
      """
          .formatted(MODULUS);

  /**
   * The rules that forward a client's packet to the node that owns its hash bucket. They first
   * replace the bucket number in the packet's priority field with the ID of the bucket's {@code
   * BucketRoute}. The last rule counts the packets that stay on this node.
   */
  private static final String ROUTE =
      """
      meta priority set $ip daddr . meta priority map @routes$v
      $ttl %d-%d ether saddr != @nodes jump low_ttl$v
      ether saddr != @nodes meta pkttype @balancing_lease $ttl > 1 fwd $ip to meta priority map @owners$v device $device
      $ip daddr @served$v
      """
          .formatted(SearchRules.WIDE_END + 1, SearchRules.NARROW_START + 1);

  /**
   * The rules for TCP fragments, which are hashed without their port and so land in another bucket
   * than their connection. The rules lower the TTL, which makes {@link SearchRules} pass the
   * fragment to up to {@code BucketRoute.MAX_RING} nodes instead of only those of its bucket. That
   * is expensive, so fragments over the rate limit are dropped.
   */
  private static final String FRAGMENT =
      """
      limit rate over 2000/second burst 2000 packets drop
      $ttl > %1$d $ttl set %1$d
      """
          .formatted(SearchRules.WIDE_START);

  /**
   * The rules for a client's packet that arrives with a low TTL.
   *
   * <p>Nodes pass a packet to each other until one knows its connection, and they count the
   * remaining hops in its TTL (see {@link SearchRules}). A search of a few likely nodes counts down
   * in one range of TTLs. A <em>wide</em> search of up to {@code BucketRoute.MAX_RING} nodes counts
   * down in a lower range, from {@link SearchRules#WIDE_START} to {@link SearchRules#WIDE_END}.
   *
   * <p>A client's TTL in the upper range would look like a short search that is partly done, so the
   * packet could miss the node that has its connection. The rules therefore lower the TTL of any
   * packet other than UDP to at most {@code WIDE_START}, which makes its search a wide one. That is
   * expensive, so packets over the rate limits get the TTL {@code WIDE_END}, and are not passed on.
   */
  private static final String LOW_TTL =
      """
      limit rate over 4000/second burst 4000 packets $ttl set %2$d
      limit rate over 6 mbytes/second burst 6 mbytes $ttl set %2$d
      meta l4proto != udp $ttl > %1$d $ttl set %1$d
      """
          .formatted(SearchRules.WIDE_START, SearchRules.WIDE_END);

  private IngressRules() {}

  /**
   * Returns the script for the netdev chains that hash and forward the packets of one IP family.
   * {@link #hooks} attaches them to an interface.
   */
  static String chains(Template template, List<Device> devices) {
    return template.expand(
            chain("netdev $table fragment$v", FRAGMENT) + chain("netdev $table low_ttl$v", LOW_TTL))
        + template.expand(
            chain("netdev $table route$d", ROUTE)
                + chain("netdev $table hash$d", HASH)
                + chain("netdev $table error$d", ERROR)
                + chain("netdev $table probe$d", ProbeRules.INGRESS)
                + chain("netdev $table select$d", SELECT),
            devices);
  }

  /**
   * Returns the script for the ingress base chains of an interface, which pick out the packets for
   * spread addresses. They match only while the set {@code rules_lease} has not expired. That set
   * contains only the packet type {@code host}, so they also ignore frames for other MAC addresses
   * that a switch has flooded.
   */
  static String hooks(String table, Set<IpFamily> families, Device device) {
    // On a bridge, set the packet type of frames for the bridge's MAC address to "host". The rules
    // run on the bridge's ports, where the kernel classifies those frames as another host's.
    String own =
        device.isBridge()
            ? "ether daddr $mac ether type $ip $ip daddr @addresses$d meta pkttype set host"
            : "$ip daddr @addresses$d";
    String rules =
        families.stream()
            .map(
                family ->
                    Template.of(table, family)
                        .withDevice(device)
                        .expand(own + " meta pkttype @rules_lease goto select$d\n"))
            .collect(Collectors.joining());
    return Template.ingressChains(device, "netdev " + table, 0, rules);
  }
}
