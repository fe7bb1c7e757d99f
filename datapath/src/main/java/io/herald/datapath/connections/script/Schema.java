package io.herald.datapath.connections.script;

import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpFamily;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fixed part of the nftables rules that pass packets between nodes: the tables, sets, chains
 * and rules. A change of the schema requires new tables. Everything that depends on Services is in
 * set elements, so the cost of a packet does not grow with the number of Services.
 *
 * <p>The rules use a packet's priority field as a variable, first for its hash bucket and then for
 * the ID of the bucket's {@code BucketRoute}. The packet mark would conflict with network plugins,
 * but nothing else uses the priority of a received packet.
 */
public record Schema(RuleLayout layout) {

  /**
   * How long a node keeps forwarding new connections to other nodes after its speaker last renewed
   * the rules. The time is short, because without a speaker the assignment of connections to nodes
   * may be outdated.
   */
  private static final Duration BALANCING_LEASE = Duration.ofMinutes(1);

  /**
   * How long the rules for spread addresses keep working after the speaker last renewed them. A
   * rollback or a killed speaker therefore leaves no outdated rules in effect. The time is longer
   * than other speakers answer ARP and NDP on behalf of a node whose speaker is down.
   */
  private static final Duration RULES_LEASE = Duration.ofMinutes(10);

  /**
   * The first rule of the chain that drops untranslated packets. It accepts the packets that
   * kube-proxy has translated, so that normal Service traffic skips the set lookups.
   */
  private static final String TRANSLATED = "ct status dnat accept\n";

  /**
   * The rule that drops a packet for a spread address if kube-proxy has not translated it. The node
   * would otherwise route it back onto the same network, where stale neighbor entries can make it
   * loop.
   */
  private static final String UNTRANSLATED =
      "$ip daddr @addresses$d iifname $device ether daddr $mac drop\n";

  /**
   * Returns the nftables tables that this schema needs, each with its family, such as "netdev
   * herald-spread-1" and "ip herald-spread-1".
   */
  Set<String> tables(String table) {
    return Stream.concat(Stream.of("netdev"), layout.families().stream().map(NftNames::tableFamily))
        .map(family -> family + " " + table)
        .collect(Collectors.toSet());
  }

  /**
   * Returns a script that creates the nftables tables with their empty sets. No packet passes
   * through them until the script from {@link #rules} is applied.
   */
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
    for (IpFamily family : layout.families()) {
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
          .append(
              template.expand(
                  IngressRules.DEVICE_SETS + ProbeRules.DEVICE_SETS + SearchRules.DEVICE_SETS,
                  layout.devices()));
    }
    return script.toString();
  }

  /**
   * Returns a script that declares the existing tables and sets again. It also flushes the chains
   * from {@link #markers}, so that the transaction fails if a table has been deleted, instead of
   * silently creating an empty one.
   */
  String redeclaration(String table) {
    return tables(table).stream()
        .map(name -> "flush chain " + name + " present\n")
        .collect(Collectors.joining("", declarations(table), ""));
  }

  /**
   * Returns a script that creates an empty chain named {@code present} in each table. The script
   * from {@link #redeclaration} fails if that chain is missing, which reveals a deleted table.
   */
  String markers(String table) {
    return tables(table).stream()
        .map(name -> "add chain " + name + " present\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns how often the nftables rules must be renewed so that they do not expire: four times per
   * {@link #BALANCING_LEASE} if an address is spread, and otherwise every minute.
   */
  public Duration renewalInterval() {
    return layout.spreads() ? BALANCING_LEASE.dividedBy(4) : Duration.ofMinutes(1);
  }

  /**
   * Returns a script that writes the chains and attaches them to the netfilter hooks. It also
   * renews the timeouts without which the rules stop working.
   */
  String rules(String table) {
    StringBuilder script = new StringBuilder(layout.spreads() ? spreadingRules(table) : "");
    for (IpFamily family : layout.families()) {
      Template template = Template.of(table, family);
      if (layout.hasRings()) {
        script
            .append(ProbeRules.ringChains(template, layout.devices()))
            .append(
                SearchRules.ringEntryChains(
                    template, layout.devices(), layout.netfilter().tcpLoose()));
      }
      script
          .append(PassRules.chains(template, layout.devices()))
          .append(template.expand(SearchRules.hook(layout.spreads(), layout.hasRings())));
    }
    return script.toString();
  }

  private String spreadingRules(String table) {
    StringBuilder script = new StringBuilder();
    for (IpFamily family : layout.families()) {
      Template template = Template.of(table, family);
      String untranslated = TRANSLATED + template.expand(UNTRANSLATED, layout.devices());
      script
          .append(IngressRules.chains(template, layout.devices()))
          .append(ProbeRules.chains(template, layout.devices()))
          .append(template.expand(SearchRules.chains(layout.netfilter().tcpLoose())))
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
    layout
        .devices()
        .forEach(device -> script.append(IngressRules.hooks(table, layout.families(), device)));
    return script
        + lease(table, "rules_lease", RULES_LEASE)
        + lease(table, "balancing_lease", BALANCING_LEASE);
  }

  /**
   * Encodes the number of a {@code BucketRoute} as a packet priority, such as "4800:10" for 1. The
   * lowest four bits are zero, because queueing disciplines use them to prioritize packets.
   */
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
