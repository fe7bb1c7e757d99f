package io.herald.datapath.kernel.script;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.host.ProbeSource;
import io.herald.model.net.IpFamily;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Expands variables such as {@code $ip} and {@code $ttl} in nftables scripts, so that one text
 * serves both IPv4 and IPv6. Besides those in {@link #KEYWORDS}, {@code $table} is the table's
 * name, and {@code $prober} is the source address of Herald's probes.
 */
public final class Template {
  /**
   * The netfilter hook and priority at which Herald drops packets that kube-proxy has not
   * translated. It comes after kube-proxy's filter at priority 0, because kube-proxy also leaves
   * the packets for a Service without endpoints untranslated, and must be able to reject them
   * first.
   */
  public static final String AFTER_FILTERS = "forward priority 500";

  /**
   * An nftables expression that matches a TCP packet from the middle of a connection that conntrack
   * has never seen. A packet in the state {@code invalid} does not match, because it may belong to
   * a working connection.
   */
  public static final String UNKNOWN_TCP = "ct state new tcp flags & (syn | rst) == 0";

  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");

  /**
   * The variables that depend on the IP family. Each line has a variable's name, its value for
   * IPv4, and its value for IPv6.
   */
  private static final String KEYWORDS =
      """
      v              | 4                         | 6
      ip             | ip                        | ip6
      type           | ipv4_addr                 | ipv6_addr
      ttl            | ip ttl                    | ip6 hoplimit
      whole          | ip frag-off & 0x3fff == 0 | exthdr frag missing
      fragment       | ip frag-off & 0x3fff != 0 | exthdr frag exists
      laterFragment  | ip frag-off & 0x1fff != 0 | frag frag-off != 0
      icmp           | icmp                      | icmpv6
      tooBig         |                           | packet-too-big,
      quotedProtocol | @th,136,8                 | @th,112,8
      quotedClient   | @th,192,32                | @th,256,128
      quotedPort     | @th,240,16                | @th,400,16
      """;

  private final Map<String, String> values;

  private Template(Map<String, String> values) {
    this.values = values;
  }

  public static Template of(String table, IpFamily family) {
    Map<String, String> values = new HashMap<>(Map.of("table", table));
    KEYWORDS
        .lines()
        .map(line -> line.split("\\|", -1))
        .forEach(
            cells -> values.put(cells[0].strip(), cells[family == IpFamily.IPV4 ? 1 : 2].strip()));
    values.put("prober", ProbeSource.of(family).toString());
    return new Template(values);
  }

  /**
   * Returns a template with three more variables for an interface: {@code $device} is its quoted
   * name, {@code $mac} its MAC address, and {@code $d} the suffix of its own sets and chains, such
   * as "4_2".
   */
  public Template withDevice(Device device) {
    Map<String, String> more = new HashMap<>(values);
    more.put("device", '"' + device.name() + '"');
    more.put("mac", device.mac().toString());
    more.put("d", values.get("v") + "_" + device.index());
    return new Template(more);
  }

  public String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> Matcher.quoteReplacement(values.get(name.group(1))));
  }

  /**
   * Returns one copy of the text for each interface, with the variables expanded for that
   * interface.
   */
  public String expand(String text, List<Device> devices) {
    return devices.stream()
        .map(device -> withDevice(device).expand(text))
        .collect(Collectors.joining());
  }

  /**
   * Returns a script that creates an nftables chain, or replaces its rules if it exists. Each line
   * of {@code rules} is one rule.
   */
  public static String chain(String name, String rules) {
    return "add chain %1$s\nflush chain %1$s\n".formatted(name)
        + rules
            .lines()
            .map(rule -> "add rule " + name + " " + rule + "\n")
            .collect(Collectors.joining());
  }

  /**
   * Returns a script that creates an nftables base chain of type filter, or replaces its rules if
   * it exists.
   *
   * @param hook the hook and priority, such as "forward priority 500"
   */
  public static String chain(String name, String hook, String rules) {
    return "add chain %s { type filter hook %s; }\n".formatted(name, hook) + chain(name, rules);
  }

  /**
   * Returns a script that adds elements to an nftables set, or an empty string if there are no
   * elements.
   */
  public static String elements(String set, Stream<?> elements) {
    String list = elements.map(Object::toString).distinct().collect(Collectors.joining(", "));
    return list.isEmpty() ? "" : "add element " + set + " { " + list + " }\n";
  }

  /** Joins values into an nftables concatenation, such as "10.0.0.1 . 6 . 80". */
  public static String key(Object... parts) {
    return Stream.of(parts).map(Object::toString).collect(Collectors.joining(" . "));
  }

  /**
   * Returns a script that creates an nftables base chain of type nat, or replaces its rules if it
   * exists.
   */
  public static String natChain(String name, String hook, String rules) {
    return "add chain %s { type nat hook %s; }\n".formatted(name, hook) + chain(name, rules);
  }

  /**
   * Returns an nftables script that attaches rules to the ingress hook of an interface. For a
   * bridge, the rules are attached to each port instead, because with {@code br_netfilter}
   * kube-proxy translates a packet before the bridge's own hook sees it.
   */
  public static String ingressChains(Device device, String table, int priority, String rules) {
    return device.receivers().entrySet().stream()
        .map(
            port ->
                chain(
                    ingressChainName(table, port.getValue()),
                    "ingress device \"%s\" priority %d".formatted(port.getKey(), priority),
                    rules))
        .collect(Collectors.joining());
  }

  public static String ingressChainName(String table, int index) {
    return table + " ingress_" + index;
  }

  /**
   * Returns a script that deletes nftables tables. It adds each table first, so that it also
   * succeeds if a table is already gone.
   */
  public static String deletion(Set<String> tables) {
    return tables.stream()
        .sorted()
        .map(name -> "add table " + name + "\ndelete table " + name + "\n")
        .collect(Collectors.joining());
  }
}
