package io.herald.datapath.rules;

import io.herald.actors.net.IpFamily;
import io.herald.actors.spread.SpreadAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fixed part of the ruleset: tables, sets, chains and rules. All that depends on Services is in
 * set elements, so the cost of a packet does not depend on their number.
 *
 * <p>The packet's priority field carries its bucket and then its route from one rule to the next.
 * Network plug-ins use the mark, but nothing uses the priority of a received packet.
 *
 * @param devices the index of each interface on which spread addresses arrive, by name
 * @param tcpLoose the kernel's {@code nf_conntrack_tcp_loose}
 */
public record Schema(SortedMap<String, Integer> devices, Set<IpFamily> families, boolean tcpLoose) {
  /** The prefix of the names of Herald's tables. */
  public static final String TABLE_PREFIX = "herald-spread-";

  /** The most times that a packet is passed on in search of its connection. */
  static final int MAX_HOPS = Route.MAX_RING + 1;

  /** The search ends when the packet's TTL has fallen to this value. */
  private static final int FINAL_TTL = 16;

  /** Without renewal a node stops choosing backends after this time, as its table may be stale. */
  private static final Duration BALANCING_LEASE = Duration.ofMinutes(1);

  /** Without renewal all rules stop working after this time, which is longer than any stand-in. */
  private static final Duration RULES_LEASE = Duration.ofMinutes(10);

  private static final String SETS =
      """
      add set netdev $table by_client$v { type $type; }
      add set netdev $table served$v { type $type; counter; }
      add set netdev $table probes$v { type ether_addr; flags dynamic; size 4096; }
      add map netdev $table routes$v { type $type . classid : classid; }
      add map netdev $table owners$v { type classid : $type; }
      add table $ip $table
      add set $ip $table incomplete { type classid; }
      add map $ip $table tcp_next { type classid : $type; }
      add map $ip $table udp_next { type classid : $type; }
      add map $ip $table tcp_hops { type classid : verdict; }
      add map $ip $table udp_hops { type classid : verdict; }
      """;

  private static final String ROUTE =
      """
      meta priority set $ip daddr . meta priority map @routes$v
      ether saddr != @nodes meta pkttype @balancing_lease $ttl > 1 \
      fwd $ip to meta priority map @owners$v device meta iif
      $ip daddr @served$v
      """;

  /** An ICMP error is hashed by its quoted packet. UDP and fragments are hashed by client. */
  private static final String HASH =
      """
      $ip saddr $prober goto probe$v
      $whole $ip daddr != @by_client$v meta priority set jhash $ip saddr . tcp sport $mod goto route$v
      meta l4proto { tcp, udp } meta priority set jhash $ip saddr $mod goto route$v
      $error $quotesTcp $ip daddr != @by_client$v \
      meta priority set jhash $quotedClient . $quotedPort $mod goto route$v
      $error meta priority set jhash $quotedClient $mod goto route$v
      """;

  private static final String SEARCH =
      """
      $ttl > $firstTtl meta priority vmap @$protocol_hops
      $ttl > $finalTtl $ttl <= $firstTtl dup to meta priority map @$protocol_next device meta iif drop
      """;

  private static final Map<String, String> IPV4 =
      Map.of(
          "v",
          "4",
          "ip",
          "ip",
          "type",
          "ipv4_addr",
          "ttl",
          "ip ttl",
          "whole",
          "ip frag-off & 0x3fff == 0",
          "error",
          "icmp type { destination-unreachable, time-exceeded }",
          "quotesTcp",
          "@th,136,8 6",
          "quotedClient",
          "@th,192,32",
          "quotedPort",
          "@th,240,16");

  private static final Map<String, String> IPV6 =
      Map.of(
          "v",
          "6",
          "ip",
          "ip6",
          "type",
          "ipv6_addr",
          "ttl",
          "ip6 hoplimit",
          "whole",
          "exthdr frag missing",
          "error",
          "icmpv6 type { destination-unreachable, packet-too-big, time-exceeded }",
          "quotesTcp",
          "@th,112,8 6",
          "quotedClient",
          "@th,256,128",
          "quotedPort",
          "@th,400,16");

  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");

  public Schema {
    devices = Collections.unmodifiableSortedMap(new TreeMap<>(devices));
    families = Collections.unmodifiableSortedSet(new TreeSet<>(families));
  }

  /** Whether nft can name the interface: its syntax has no escape for a quotation mark. */
  static boolean canName(String device) {
    return device.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '"');
  }

  /** The nftables family of the table that searches for connections of an IP family. */
  static String tableFamily(IpFamily family) {
    return familyKeywords(family).get("ip");
  }

  /** The name of a set of the netdev table for an IP family. */
  public static String set(String name, IpFamily family) {
    return name + familyKeywords(family).get("v");
  }

  /** The name of the set of the addresses that arrive on an interface. */
  String addressSet(String device, IpFamily family) {
    return set("addresses", family) + "_" + devices.get(device);
  }

  /** The tables, each as {@code nft list tables} prints it after the word "table". */
  Set<String> tables(String table) {
    return Stream.concat(Stream.of("netdev"), families.stream().map(Schema::tableFamily))
        .map(family -> family + " " + table)
        .collect(Collectors.toSet());
  }

  /** Creates the tables with their empty sets. They see no packet before {@link #rules}. */
  String declarations(String table) {
    StringBuilder script =
        new StringBuilder(
            """
            add table netdev $table
            add set netdev $table nodes { type ether_addr; }
            add set netdev $table rules_lease { type pkt_type; flags timeout; }
            add set netdev $table balancing_lease { type pkt_type; flags timeout; }
            """
                .replace("$table", table));
    for (IpFamily family : families) {
      StringBuilder part = new StringBuilder(SETS);
      for (String device : devices.keySet()) {
        part.append(
            "add set netdev $table %s { type $type; }\n".formatted(addressSet(device, family)));
      }
      for (int hops = 1; hops <= MAX_HOPS; hops++) {
        part.append("add chain $ip $table hops%d\n".formatted(hops));
      }
      script.append(expand(part.toString(), table, family));
    }
    return script.toString();
  }

  /** Writes all rules again and renews the leases. The leases also exclude flooded frames. */
  String rules(String table) {
    StringBuilder script = new StringBuilder();
    families.forEach(family -> script.append(expand(ingress() + search(), table, family)));
    devices.forEach(
        (device, index) -> {
          String rules =
              families.stream()
                  .map(
                      family ->
                          expand(
                              "$ip daddr @"
                                  + addressSet(device, family)
                                  + " meta pkttype @rules_lease goto hash$v\n",
                              table,
                              family))
                  .collect(Collectors.joining());
          String hook = " { type filter hook ingress device \"" + device + "\" priority 0; }";
          script.append(chain("netdev " + table + " ingress_" + index, hook, rules));
        });
    return script
        + lease(table, "rules_lease", RULES_LEASE)
        + lease(table, "balancing_lease", BALANCING_LEASE);
  }

  private static String ingress() {
    return chain("netdev $table route$v", "", ROUTE)
        + chain(
            "netdev $table probe$v", "", "ether saddr @nodes add @probes$v { ether saddr }\ndrop")
        + chain("netdev $table hash$v", "", HASH);
  }

  /**
   * Runs after the conntrack lookup and before NAT. A connection is known if kube-proxy has
   * translated it. The TTL only falls, so no packet can loop.
   */
  private String search() {
    StringBuilder script = new StringBuilder();
    for (int hops = 1; hops <= MAX_HOPS; hops++) {
      script.append(chain("$ip $table hops" + hops, "", "$ttl set " + (FINAL_TTL + hops)));
    }
    // With tcp_loose an unknown ACK is new, so an invalid one is of a connection that this node
    // has.
    String outOfWindow =
        tcpLoose ? "ct state invalid tcp flags & (fin | syn | rst) == 0 return\n" : "";
    return script
        + chain("$ip $table search_udp", "", SEARCH.replace("$protocol", "udp"))
        + chain(
            "$ip $table search",
            "",
            """
            ct status dnat return
            ct state untracked return
            tcp flags & (syn | ack) == syn return
            meta l4proto udp goto search_udp
            """
                + outOfWindow
                + SEARCH.replace("$protocol", "tcp")
                + """
            meta priority @incomplete drop
            $ttl $finalTtl ct state invalid drop
            """)
        + chain("$ip $table spread", "", "jump search\nmeta priority set none")
        + chain(
            "$ip $table prerouting",
            " { type filter hook prerouting priority -160; }",
            "meta priority & ff00:0 == " + routeId(0) + " goto spread");
  }

  /** Encodes a route's number as a priority. Its low bits are zero, so no queue favours it. */
  static String routeId(int number) {
    return Integer.toHexString(0x4800 + (number >> 12))
        + ":"
        + Integer.toHexString((number & 0xfff) << 4);
  }

  private static String chain(String name, String hook, String rules) {
    return "add chain "
        + name
        + hook
        + "\nflush chain "
        + name
        + "\n"
        + rules
            .lines()
            .map(rule -> "add rule " + name + " " + rule + "\n")
            .collect(Collectors.joining());
  }

  private static String lease(String table, String set, Duration duration) {
    String name = "netdev " + table + " " + set;
    return "flush set %s\nadd element %s { host timeout %ds }\n"
        .formatted(name, name, duration.toSeconds());
  }

  private static String expand(String template, String table, IpFamily family) {
    Map<String, String> values = new HashMap<>(familyKeywords(family));
    values.put("table", table);
    values.put("prober", PathProbe.source(family).toString());
    // Every node must compute the same hash, in every release.
    values.put("mod", "mod " + SpreadAddress.BUCKETS + " seed 0x48657261");
    values.put("finalTtl", String.valueOf(FINAL_TTL));
    values.put("firstTtl", String.valueOf(FINAL_TTL + MAX_HOPS));
    return VARIABLE.matcher(template).replaceAll(name -> values.get(name.group(1)));
  }

  private static Map<String, String> familyKeywords(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4 : IPV6;
  }
}
