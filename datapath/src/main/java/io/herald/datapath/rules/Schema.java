package io.herald.datapath.rules;

import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fixed part of the ruleset: tables, sets, chains and rules. All that depends on Services is in
 * set elements, so the cost of a packet does not depend on their number.
 *
 * <p>The packet's priority field carries its bucket and then its route from one rule to the next.
 * Network plug-ins use the mark, but nothing uses the priority of a received packet.
 *
 * @param devices the interfaces that have spread addresses or a ring
 * @param spreads whether any address is spread. Otherwise packets pass only one hook
 * @param hasRings whether the connections of ordinary addresses are searched for
 */
public record Schema(
    List<Device> devices,
    Set<IpFamily> families,
    Netfilter netfilter,
    boolean spreads,
    boolean hasRings) {
  /** The prefix of the names of Herald's tables. */
  public static final String TABLE_PREFIX = "herald-spread-";

  /** Without renewal a node stops choosing backends after this time, as its table may be stale. */
  private static final Duration BALANCING_LEASE = Duration.ofMinutes(1);

  /** Without renewal all rules stop working after this time, which is longer than any stand-in. */
  private static final Duration RULES_LEASE = Duration.ofMinutes(10);

  /** This spares the traffic of ordinary Services the other rules of the forward hook. */
  private static final String TRANSLATED = "ct status dnat accept\n";

  /**
   * A packet that kube-proxy has not translated would return to the segment, where stale neighbor
   * entries can send it in a circle.
   */
  private static final String UNTRANSLATED =
      "$ip daddr @addresses$d iifname $device ether daddr $mac drop\n";

  /**
   * The properties of this kernel's netfilter that decide which nftables rules are generated.
   *
   * @param tcpLoose whether conntrack adopts TCP connections whose beginning it has not seen, which
   *     is the sysctl {@code nf_conntrack_tcp_loose}
   * @param canReject whether a rule can reject a packet in the prerouting hook, which needs Linux
   *     5.9
   */
  public record Netfilter(boolean tcpLoose, boolean canReject) {
    public static final Netfilter DEFAULT = new Netfilter(true, false);
  }

  public Schema {
    devices = List.copyOf(devices);
    families = Collections.unmodifiableSortedSet(new TreeSet<>(families));
  }

  /** The nftables family of the table that searches for connections of an IP family. */
  public static String tableFamily(IpFamily family) {
    return family == IpFamily.IPV4 ? "ip" : "ip6";
  }

  /** The name of a set of the netdev table for an IP family. */
  public static String set(String name, IpFamily family) {
    return name + (family == IpFamily.IPV4 ? "4" : "6");
  }

  /** The name of one interface's set. */
  public static String set(String name, IpFamily family, Device device) {
    return set(name, family) + "_" + device.index();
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
            add table netdev %1$s
            add set netdev %1$s nodes { type ether_addr; }
            add set netdev %1$s rules_lease { type pkt_type; flags timeout; }
            add set netdev %1$s balancing_lease { type pkt_type; flags timeout; }
            """
                .formatted(table));
    for (IpFamily family : families) {
      Template template = Template.of(table, family);
      script
          .append(
              template.expand(
                  "add table $ip $table\n"
                      + IngressRules.SETS
                      + SearchRules.SETS
                      + SearchRules.RING_SETS
                      + PassRules.SETS
                      + ProbeRules.SET))
          .append(template.expand(IngressRules.DEVICE_SETS + ProbeRules.DEVICE_SETS, devices));
    }
    return script.toString();
  }

  /** Declares the sets again, and fails instead of replacing a deleted table by an empty one. */
  String redeclaration(String table) {
    return tables(table).stream()
        .map(name -> "flush chain " + name + " present\n")
        .collect(Collectors.joining("", declarations(table), ""));
  }

  /** Creates the empty chains by which {@link #redeclaration} recognizes the tables. */
  String markers(String table) {
    return tables(table).stream()
        .map(name -> "add chain " + name + " present\n")
        .collect(Collectors.joining());
  }

  /** The time after which the shortest lease in use must be renewed. */
  public Duration renewalInterval() {
    return spreads ? BALANCING_LEASE.dividedBy(4) : Duration.ofMinutes(1);
  }

  /** Writes all rules again and renews the leases. */
  String rules(String table) {
    StringBuilder script = new StringBuilder(spreads ? spreadingRules(table) : "");
    for (IpFamily family : families) {
      Template template = Template.of(table, family);
      if (hasRings) {
        script
            .append(ProbeRules.ringChains(template, devices))
            .append(SearchRules.ordinaryChains(template, devices, netfilter.tcpLoose()));
      }
      script
          .append(PassRules.chains(template, devices))
          .append(template.expand(SearchRules.hook(spreads, hasRings)));
    }
    return script.toString();
  }

  private String spreadingRules(String table) {
    StringBuilder script = new StringBuilder();
    for (IpFamily family : families) {
      Template template = Template.of(table, family);
      String untranslated = TRANSLATED + template.expand(UNTRANSLATED, devices);
      script
          .append(IngressRules.chains(template, devices))
          .append(ProbeRules.chains(template, devices))
          .append(template.expand(SearchRules.chains(netfilter.tcpLoose())))
          .append(
              template.expand(
                  Template.chain(
                      "$ip $table forward", "forward priority -500", ProbeRules.forwarded())))
          .append(
              Template.chain(
                  template.expand("$ip $table untranslated"),
                  Template.AFTER_FILTERS,
                  untranslated));
    }
    devices.forEach(device -> script.append(IngressRules.hooks(table, families, device)));
    return script
        + lease(table, "rules_lease", RULES_LEASE)
        + lease(table, "balancing_lease", BALANCING_LEASE);
  }

  /** Encodes a route's number as a priority. Its low bits are zero, so no queue favours it. */
  static String routeId(int number) {
    return Integer.toHexString(0x4800 + (number >> 12))
        + ":"
        + Integer.toHexString((number & 0xfff) << 4);
  }

  private static String lease(String table, String set, Duration duration) {
    String name = "netdev " + table + " " + set;
    return "flush set %s\nadd element %s { host timeout %ds }\n"
        .formatted(name, name, duration.toSeconds());
  }
}
