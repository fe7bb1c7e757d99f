package io.herald.bgp;

import io.herald.actors.text.SecretText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses the raw FRR lines of the ConfigMap {@code bgpextras} into parts that can be removed again.
 *
 * <p>FRR outlives the speaker, and a restarted speaker must know which lines were applied. Each
 * bgpd line is therefore recorded in FRR as the description of an unused route map.
 */
final class ExtraConfiguration {

  /** Matches lines that only enter a context. */
  private static final Pattern CONTAINER = Pattern.compile("router bgp .*|address-family .*|bfd");

  /** Matches lines that form one part together with the lines below them. */
  private static final Pattern UNIT = Pattern.compile("(route-map|profile|peer) .*");

  /** Matches lines that are nested in a container. */
  private static final Pattern INNER = Pattern.compile("(address-family|profile|peer) .*");

  private static final Pattern SEPARATOR = Pattern.compile("!.*|#.*|");

  private static final String PATH_SEPARATOR = " >> ";

  private static final String KEY_PREFIX = "extra ";

  final List<Part> parts = new ArrayList<>();
  final List<String> problems = new ArrayList<>();

  private final List<String> path = new ArrayList<>();
  private final List<String> unit = new ArrayList<>();

  ExtraConfiguration(String text) {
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
  }

  boolean definesRouteMap(String name) {
    return parts.stream()
        .anyMatch(part -> part.lines().get(0).startsWith("route-map " + name + " "));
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
    } else if (unit.isEmpty()) {
      parts.add(part(path, List.of(line), line));
    } else {
      unit.add(line);
    }
  }

  private void leave(int depth) {
    if (!unit.isEmpty()) {
      parts.add(part(path, unit, String.join("\n", unit)));
      unit.clear();
    }
    while (path.size() > depth) {
      path.remove(path.size() - 1);
    }
  }

  private static Part part(List<String> path, List<String> lines, String text) {
    // The password is not needed to remove the line, and must not be recorded in FRR.
    String first = withoutPassword(lines.get(0));
    List<String> place = new ArrayList<>(path);
    place.add(first);
    String key = String.join(PATH_SEPARATOR, place);
    String identity = Markers.checksum(withoutPassword(text));
    List<String> all = new ArrayList<>(lines);
    List<String> removal =
        new ArrayList<>(List.of(first.startsWith("no ") ? first.substring(3) : "no " + first));
    boolean bfd = place.get(0).equals("bfd");
    if (!bfd) {
      String marker = "route-map " + Markers.EXTRA + Markers.checksum(key) + " deny 1";
      all.addAll(List.of(marker, "description " + identity + " " + key));
      removal.add("no " + marker);
    }
    return new Part(
        bfd ? Part.Kind.EXTRA_BFD : Part.Kind.EXTRA,
        KEY_PREFIX + key,
        path,
        all,
        removal,
        identity);
  }

  /** Returns the first line of a part, taken from its key. */
  static String line(Part part) {
    return part.key().substring(part.key().lastIndexOf(PATH_SEPARATOR) + PATH_SEPARATOR.length());
  }

  static String withoutPassword(String text) {
    return text.replaceAll("( password) .*", "$1");
  }

  /** Restores a part from the route map description that records it. */
  static Part fromDescription(String description) {
    String identity = description.replaceFirst(" .*", "");
    List<String> place = List.of(description.replaceFirst("\\S* ", "").split(PATH_SEPARATOR));
    String line = place.get(place.size() - 1);
    Part part = part(place.subList(0, place.size() - 1), List.of(line), line);
    return new Part(part.kind(), part.key(), part.path(), List.of(), part.removal(), identity);
  }
}
