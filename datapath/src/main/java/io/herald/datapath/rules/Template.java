package io.herald.datapath.rules;

import io.herald.model.net.IpFamily;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Expands the variables in nftables scripts, so that one text serves both IP families. */
final class Template {
  /**
   * The hook for dropping untranslated packets. kube-proxy also leaves those for a Service without
   * endpoints untranslated, and must reject them first, at priority 0.
   */
  static final String AFTER_FILTERS = "forward priority 500";

  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");

  /** Each line has a variable, its value for IPv4, and its value for IPv6. */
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

  static Template of(String table, IpFamily family) {
    Map<String, String> values = new HashMap<>(Map.of("table", table));
    KEYWORDS
        .lines()
        .map(line -> line.split("\\|", -1))
        .forEach(
            cells -> values.put(cells[0].strip(), cells[family == IpFamily.IPV4 ? 1 : 2].strip()));
    values.put("prober", PathProbe.source(family).toString());
    return new Template(values);
  }

  /** Adds an interface: its name, its MAC address, and {@code $d}, the suffix of its own sets. */
  Template on(Device device) {
    Map<String, String> more = new HashMap<>(values);
    more.put("device", '"' + device.name() + '"');
    more.put("mac", device.mac().toString());
    more.put("d", values.get("v") + "_" + device.index());
    return new Template(more);
  }

  String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> Matcher.quoteReplacement(values.get(name.group(1))));
  }

  /** Expands a text once for each interface. */
  String expand(String text, List<Device> devices) {
    return devices.stream().map(device -> on(device).expand(text)).collect(Collectors.joining());
  }

  /** A script that creates a chain or replaces its rules, of which each line holds one. */
  static String chain(String name, String rules) {
    return "add chain %1$s\nflush chain %1$s\n".formatted(name)
        + rules
            .lines()
            .map(rule -> "add rule " + name + " " + rule + "\n")
            .collect(Collectors.joining());
  }

  /** The same for a base chain. */
  static String chain(String name, String hook, String rules) {
    return "add chain %s { type filter hook %s; }\n".formatted(name, hook) + chain(name, rules);
  }

  /** A script that adds elements to a set. It is empty if there are none. */
  static String elements(String set, Stream<?> elements) {
    String list = elements.map(Object::toString).distinct().collect(Collectors.joining(", "));
    return list.isEmpty() ? "" : "add element " + set + " { " + list + " }\n";
  }

  /** Joins the parts of a concatenated key. */
  static String key(Object... parts) {
    return Stream.of(parts).map(Object::toString).collect(Collectors.joining(" . "));
  }

  /** A script that creates a base chain for address translation. */
  static String natChain(String name, String hook, String rules) {
    return "add chain %s { type nat hook %s; }\n".formatted(name, hook) + chain(name, rules);
  }
}
