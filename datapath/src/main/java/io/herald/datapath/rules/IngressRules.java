package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;

import io.herald.model.net.IpFamily;
import io.herald.model.spread.SpreadAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The rules in the netdev hook, which pass a client's packet to the owner of its bucket. */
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

  /** Every node must compute the same hash, in every release. */
  private static final String MODULUS = "mod " + SpreadAddress.BUCKETS + " seed 0x48657261";

  private static final String BY_FLOW =
      "meta priority set jhash $ip saddr . tcp sport " + MODULUS + " goto route$d";

  private static final String BY_CLIENT =
      "meta priority set jhash $ip saddr " + MODULUS + " goto route$d";

  /**
   * Selects the Service's own traffic. The usual packets are hashed here, after one lookup. Only
   * the first fragment of a packet has a port.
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

  /** UDP and fragments are hashed by client, so that all fragments of a packet meet. */
  private static final String HASH =
      """
      $whole $ip daddr != @by_client$v %1$s
      meta l4proto tcp $fragment $ip daddr != @by_client$v ether saddr != @nodes jump fragment$v
      %2$s
      """
          .formatted(BY_FLOW, BY_CLIENT);

  /** An ICMP error is hashed by its quoted packet. */
  private static final String ERROR =
      """
      $quotedProtocol 6 $ip daddr != @by_client$v meta priority set jhash $quotedClient . $quotedPort %1$s goto route$d
      $quotedProtocol { 6, 17 } meta priority set jhash $quotedClient %1$s goto route$d
      """
          .formatted(MODULUS);

  private static final String ROUTE =
      """
      meta priority set $ip daddr . meta priority map @routes$v
      $ttl %d-%d ether saddr != @nodes jump low_ttl$v
      ether saddr != @nodes meta pkttype @balancing_lease $ttl > 1 fwd $ip to meta priority map @owners$v device $device
      $ip daddr @served$v
      """
          .formatted(SearchRules.WIDE_END + 1, SearchRules.NARROW_START + 1);

  /** A TCP fragment is in another bucket than its connection, so it needs the wide search. */
  private static final String FRAGMENT =
      """
      limit rate over 2000/second burst 2000 packets drop
      $ttl > %1$d $ttl set %1$d
      """
          .formatted(SearchRules.WIDE_START);

  /** A client's low TTL looks like a search under way. Only a few such packets get a wide one. */
  private static final String LOW_TTL =
      """
      limit rate over 4000/second burst 4000 packets $ttl set %2$d
      limit rate over 6 mbytes/second burst 6 mbytes $ttl set %2$d
      meta l4proto != udp $ttl > %1$d $ttl set %1$d
      """
          .formatted(SearchRules.WIDE_START, SearchRules.WIDE_END);

  private IngressRules() {}

  /** The chains of one IP family. */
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

  /** The base chains of an interface. The lease also excludes flooded frames. */
  static String hooks(String table, Set<IpFamily> families, Device device) {
    // On a bridge's port, a frame for the bridge counts as another host's.
    String own =
        device.isBridge()
            ? "ether daddr $mac ether type $ip $ip daddr @addresses$d meta pkttype set host"
            : "$ip daddr @addresses$d";
    String rules =
        families.stream()
            .map(
                family ->
                    Template.of(table, family)
                        .on(device)
                        .expand(own + " meta pkttype @rules_lease goto select$d\n"))
            .collect(Collectors.joining());
    return device.chains("netdev " + table, 0, rules);
  }
}
