package io.herald.bgp;

import io.herald.model.redaction.SecretText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the raw FRR lines of the ConfigMap {@code bgpextras}, which the code calls extras or extra
 * lines. Each line, or each block such as a route map entry, becomes a {@link Part} that Herald can
 * add and remove by itself.
 */
final class ExtraConfiguration {

  /**
   * Matches the lines that only open a context for the lines that follow, such as {@code router bgp
   * 64512}. Each line in such a context is added and removed separately.
   */
  private static final Pattern CONTAINER = Pattern.compile("router bgp .*|address-family .*|bfd");

  /**
   * Matches the first line of a block that is added and removed as a whole: a route map entry, a
   * BFD profile or a BFD peer.
   */
  private static final Pattern UNIT = Pattern.compile("(route-map|profile|peer) .*");

  /**
   * Matches the lines that open a block inside another one: {@code address-family} inside {@code
   * router bgp}, and {@code profile} or {@code peer} inside {@code bfd}.
   */
  private static final Pattern INNER = Pattern.compile("(address-family|profile|peer) .*");

  /**
   * Matches an entry of a prefix, access or community list. Group 1 is the list's type and name,
   * and group 2 is the entry's sequence number, if it has one.
   */
  private static final Pattern ENTRY =
      Pattern.compile(
          "((?:(?:ip|ipv6|mac|bgp|bgp as-path) )?[a-z-]+-list(?: standard| expanded)? \\S+)( seq \\d+)? (?:permit|deny) .*");

  /**
   * Matches a neighbor's BFD option, such as {@code neighbor X bfd profile P}. An option also turns
   * BFD on, but its negation does not turn BFD off. The parser therefore adds the line {@code
   * neighbor X bfd}, whose removal does.
   */
  private static final Pattern BFD_OPTION = Pattern.compile("(neighbor \\S+ bfd) .*");

  private static final Pattern RESTART_TIME =
      Pattern.compile("(no )?bgp graceful-restart restart-time( .*)?");

  private static final Pattern SEPARATOR = Pattern.compile("!.*|#.*|");

  private static final String PATH_SEPARATOR = " >> ";

  private static final String KEY_PREFIX = "extra ";

  final List<Part> parts;
  final List<String> problems = new ArrayList<>();

  private final List<String> path = new ArrayList<>();
  private final List<String> unit = new ArrayList<>();
  private final Map<String, Part> byKey = new LinkedHashMap<>();

  private final boolean faultyPrefixIndex;

  /**
   * Parses the text of {@code bgpextras}.
   *
   * @param faultyPrefixIndex whether to add {@code no route-map NAME optimization} for each route
   *     map that matches a prefix list. This avoids a bug of FRR up to 8.4; see {@link
   *     Frr#hasFaultyPrefixIndex}.
   */
  ExtraConfiguration(String text, boolean faultyPrefixIndex) {
    this.faultyPrefixIndex = faultyPrefixIndex;
    boolean indented = false;
    for (String raw : text.lines().toList()) {
      String line = raw.strip();
      boolean topLevel = raw.startsWith(line);
      if (SEPARATOR.matcher(line).matches()) {
        continue;
      }
      if (!line.matches("[ -~]*")) {
        problems.add(
            "\"%s\" is not printable ASCII"
                .formatted(SecretText.redact(PeerSelection.printable(line))));
        continue;
      }
      if (topLevel && indented && !line.startsWith("exit")) {
        leave(0);
      }
      indented = !topLevel;
      read(line);
    }
    leave(0);
    parts = withListOrder(byKey.values());
  }

  /**
   * Makes the checksum of each list entry depend on the entries before it, in lists that have
   * entries without a sequence number. FRR numbers such entries as they arrive, so all entries
   * after an edit must count as changed and be sent again.
   */
  private static List<Part> withListOrder(Collection<Part> parts) {
    Map<String, String> previous = new HashMap<>();
    parts.stream()
        .filter(part -> isUnnumberedEntry(part.firstLine()))
        .forEach(part -> previous.put(subject(part), ""));
    List<Part> ordered = new ArrayList<>();
    for (Part part : parts) {
      String checksum =
          previous.computeIfPresent(
              subject(part), (list, before) -> FrrNames.checksum(before + part.firstLine()));
      ordered.add(checksum == null ? part : part.withChecksum(checksum));
    }
    return ordered;
  }

  static boolean entersContext(String line) {
    return CONTAINER.matcher(line).matches() || UNIT.matcher(line).matches();
  }

  /**
   * Returns whether this {@code bgpextras} line sets the graceful restart time. FRR tells a
   * neighbor that time only when a session opens, so the line must be applied before the neighbors
   * are created.
   */
  static boolean isRestartTime(Part part) {
    return !part.path().isEmpty()
        && RESTART_TIME.matcher(ConfigLines.normalize(part.firstLine())).matches();
  }

  /**
   * Returns the {@code bgpextras} line that sets the graceful restart time of a BGP instance. If
   * there are several, the last one wins.
   */
  Optional<String> restartTime(String instance) {
    return parts.stream()
        .filter(
            part ->
                isRestartTime(part) && ConfigLines.normalize(part.path().get(0)).equals(instance))
        .map(part -> ConfigLines.normalize(part.firstLine()))
        .reduce((earlier, later) -> later);
  }

  static boolean isUnnumberedEntry(String line) {
    Matcher entry = ENTRY.matcher(ConfigLines.normalize(line));
    return entry.matches() && entry.group(2) == null;
  }

  /**
   * Returns a name for the list, route map entry or setting that a {@code bgpextras} line
   * configures, including the line's context. Lines with the same subject can override each other,
   * so their order matters.
   */
  static String subject(Part part) {
    return ConfigLines.context(part.path()) + subject(part.firstLine());
  }

  /**
   * Returns the words of a line that name a list, a route map entry or a setting, without the
   * value. For example, the subject of {@code neighbor X weight 5} is {@code neighbor X weight}.
   */
  static String subject(String line) {
    String plain = ConfigLines.positive(ConfigLines.normalize(line));
    Matcher entry = ENTRY.matcher(plain);
    if (entry.matches()) {
      return entry.group(1);
    }
    if (UNIT.matcher(plain).matches()) {
      return plain.replaceFirst(" (permit|deny) ", " ");
    }
    return Stream.of(plain.split(" ", -1))
        .limit(plain.startsWith("neighbor ") ? 3 : 2)
        .filter(word -> !word.matches("[0-9]+"))
        .collect(Collectors.joining(" "));
  }

  /**
   * Returns whether a {@code bgpextras} line sets or negates a setting.
   *
   * @param context the enclosing lines, such as {@code router bgp 64512}
   * @param setting a regular expression for the line, without a leading {@code no}
   */
  boolean overrides(List<String> context, String setting) {
    return parts.stream()
        .filter(
            part -> ConfigLines.positive(ConfigLines.normalize(part.firstLine())).matches(setting))
        .anyMatch(part -> ConfigLines.context(part.path()).equals(ConfigLines.context(context)));
  }

  boolean definesRouteMap(String name) {
    return parts.stream().anyMatch(part -> part.firstLine().startsWith("route-map " + name + " "));
  }

  private void read(String line) {
    if (line.startsWith("exit") || line.equals("end")) {
      leave(line.equals("end") ? 0 : Math.max(0, path.size() - (unit.isEmpty() ? 1 : 0)));
    } else if (CONTAINER.matcher(line).matches()) {
      leave(INNER.matcher(line).matches() ? 1 : 0);
      path.add(line);
    } else if (UNIT.matcher(line).matches()) {
      leave(INNER.matcher(line).matches() ? 1 : 0);
      unit.add(line);
    } else if (ENTRY.matcher(line).matches()) {
      leave(path.size());
      add(List.of(), List.of(line));
    } else if (unit.isEmpty()) {
      Matcher bfd = BFD_OPTION.matcher(line);
      if (bfd.matches()) {
        add(path, List.of(bfd.group(1)));
      }
      add(path, List.of(line));
    } else {
      unit.add(line);
    }
  }

  private void leave(int depth) {
    if (!unit.isEmpty()) {
      add(path, unit);
      if (faultyPrefixIndex
          && unit.stream().anyMatch(line -> line.contains(" address prefix-list "))) {
        add(path, List.of("no route-map " + unit.get(0).split(" +", -1)[1] + " optimization"));
      }
      unit.clear();
    }
    while (path.size() > depth) {
      path.remove(path.size() - 1);
    }
  }

  /**
   * Adds a parsed line or block to the result. A repeated line is kept only once. If a block
   * repeats the first line of an earlier one, such as {@code route-map a permit 10}, the two are
   * merged.
   */
  private void add(List<String> context, List<String> lines) {
    Part part = part(context, lines);
    Part earlier = byKey.get(part.key());
    List<String> all = new ArrayList<>(lines);
    if (earlier != null) {
      all.addAll(1, earlier.lines().subList(1, earlier.lines().size()));
    }
    byKey.put(part.key(), part(context, all));
  }

  private static Part part(List<String> path, List<String> lines) {
    // Leave passwords out of the line's key and checksum, because Herald stores both in FRR in the
    // description of a route map. The "no" command works without the password too.
    String first = withoutPassword(lines.get(0));
    List<String> place = new ArrayList<>(path);
    place.add(first);
    return new Part(
        place.get(0).equals("bfd") ? Part.Kind.EXTRA_BFD : Part.Kind.EXTRA,
        KEY_PREFIX + String.join(PATH_SEPARATOR, place),
        path,
        lines,
        List.of(ConfigLines.negation(first)),
        FrrNames.checksum(withoutPassword(String.join("\n", lines))));
  }

  /**
   * Returns the context and the first line of a {@code bgpextras} entry as one string without
   * passwords, such as {@code router bgp 64512 >> neighbor X weight 5}.
   */
  static String place(Part part) {
    return part.key().substring(KEY_PREFIX.length());
  }

  static String withoutPassword(String text) {
    return text.replaceAll("( password) .*", "$1");
  }

  /**
   * Rebuilds a {@code bgpextras} entry from the text of its {@linkplain OwnershipMarkers ownership
   * marker} in FRR. The result has the entry's context, first line and checksum, which suffices to
   * compare and remove it.
   */
  static Part fromDescription(String description) {
    String identity = description.replaceFirst(" .*", "");
    List<String> place = List.of(description.replaceFirst("\\S* ", "").split(PATH_SEPARATOR));
    String line = place.get(place.size() - 1);
    return part(place.subList(0, place.size() - 1), List.of(line)).withChecksum(identity);
  }
}
