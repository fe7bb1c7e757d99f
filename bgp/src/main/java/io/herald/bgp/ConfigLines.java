package io.herald.bgp;

import io.herald.model.net.IpFamily;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A set of FRR configuration lines, grouped by their context: the enclosing lines, such as {@code
 * router bgp 64512}. Lines are normalized, so that the desired configuration can be compared with
 * the running one.
 */
final class ConfigLines {
  private static final Pattern STRUCTURE = Pattern.compile("|!|end|exit.*");
  private static final Pattern SEQUENCE = Pattern.compile(" seq \\d+");
  private static final Pattern SPACES = Pattern.compile(" {2,}");

  private final Map<List<String>, Set<String>> byContext = new HashMap<>();

  private ConfigLines() {}

  /**
   * Parses the output of {@code show running-config}, which indents each level of nesting by one
   * more space.
   */
  static ConfigLines parse(String text) {
    ConfigLines all = new ConfigLines();
    List<String> path = new ArrayList<>();
    for (String raw : text.lines().toList()) {
      String line = raw.strip();
      if (!isHeraldsNetwork(line) && !STRUCTURE.matcher(line).matches()) {
        path.subList(Math.min(raw.indexOf(line), path.size()), path.size()).clear();
        all.add(path, line);
        path.add(line);
      }
    }
    return all;
  }

  /**
   * Returns the lines that Herald sends to FRR to create these parts, except for {@code network}
   * lines.
   */
  static ConfigLines of(Collection<Part> parts) {
    ConfigLines all = new ConfigLines();
    parts.stream().filter(part -> part.kind() != Part.Kind.NETWORK).forEach(all::add);
    return all;
  }

  /**
   * Returns whether this is one of Herald's {@code network} lines. The parser skips them, because
   * there can be thousands, and {@link ConfigDiff} compares them separately.
   */
  private static boolean isHeraldsNetwork(String line) {
    return line.startsWith("network ") && line.contains(" route-map " + FrrNames.HERALD + "-");
  }

  private void add(Part part) {
    List<String> path = part.path();
    for (String line : part.lines()) {
      if (line.startsWith("exit")) {
        path = part.path();
      } else {
        add(path, line);
        path = ExtraConfiguration.entersContext(line) ? below(path, line) : path;
      }
    }
  }

  private void add(List<String> path, String line) {
    byContext.computeIfAbsent(context(path), unused -> new HashSet<>()).add(normalize(line));
  }

  Set<String> in(List<String> path) {
    return byContext.getOrDefault(context(path), Set.of());
  }

  /**
   * Returns whether the line is present in the context {@code path}. A list entry without a
   * sequence number, as in {@code ip prefix-list a permit ...}, matches the same entry with any
   * number, because FRR numbers it.
   */
  boolean has(List<String> path, String line) {
    String wanted = normalize(line);
    return in(path).contains(wanted)
        || (ExtraConfiguration.isUnnumberedEntry(wanted)
            && in(path).stream()
                .anyMatch(own -> SEQUENCE.matcher(own).replaceFirst("").equals(wanted)));
  }

  /**
   * Returns whether this configuration contains a block such as a route map entry exactly as given:
   * the block's first line is present, and the lines nested below it are the same.
   */
  boolean has(Part part) {
    return has(part.path(), part.firstLine()) && body(part).equals(of(List.of(part)).body(part));
  }

  /**
   * Returns the lines that this configuration has nested below the first line of {@code part}, such
   * as the {@code match} and {@code set} lines of a route map entry.
   */
  Set<String> body(Part part) {
    return in(below(part.path(), part.firstLine()));
  }

  private static List<String> below(List<String> path, String line) {
    return Stream.concat(path.stream(), Stream.of(line)).toList();
  }

  /**
   * Returns the canonical form of a list of enclosing lines. It omits {@code address-family ipv4
   * unicast}, because FRR treats an IPv4 line directly below {@code router bgp} as if it were in
   * that address family.
   */
  static List<String> context(List<String> path) {
    return path.stream()
        .map(ConfigLines::normalize)
        .filter(line -> !line.equals(FrrNames.addressFamily(IpFamily.IPV4)))
        .toList();
  }

  static String normalize(String line) {
    String plain = SPACES.matcher(line).replaceAll(" ");
    return switch (plain) {
      case "address-family ipv4", "address-family ipv6" -> plain + " unicast";
      default -> InstanceParser.ofHeader(plain).map(InstanceParser::key).orElse(plain);
    };
  }

  /** Returns the command that undoes a line. */
  static String negation(String line) {
    return line.startsWith("no ") ? positive(line) : "no " + line;
  }

  static String positive(String line) {
    return line.startsWith("no ") ? line.substring("no ".length()) : line;
  }
}
