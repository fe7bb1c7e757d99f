package io.herald.commands.check;

import io.herald.commands.cli.Terminal;
import io.herald.commands.preview.ServiceChange;
import io.herald.commands.preview.SessionChange;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Lays out the result of {@code herald plan} for a terminal of 80 columns. */
final class PlanText {

  private static final int WIDTH = 80;
  private static final String LABEL = "  %-9s";

  private PlanText() {}

  static List<String> change(ServiceChange change) {
    List<String> lines = new ArrayList<>(List.of(change.service().toString()));
    lines.addAll(
        field("address", transition(addresses(change.before()), addresses(change.after()))));
    if (!change.nodeBefore().equals(change.nodeAfter())) {
      lines.addAll(field("node", transition(node(change.nodeBefore()), node(change.nodeAfter()))));
    }
    lines.addAll(field("reason", change.shortReason()));
    return lines;
  }

  static List<String> sessions(SessionChange change) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "",
                "The sessions with BGPPeer %s would be %s."
                    .formatted(change.peer(), effect(change))));
    lines.addAll(field("nodes", String.join(", ", change.nodes())));
    return lines;
  }

  static String effect(SessionChange change) {
    return change.effect().name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the lines for a configuration problem, given as a row from {@link
   * ConfigurationChecks#row}.
   */
  static List<String> problem(Map<String, Object> row) {
    List<String> lines = new ArrayList<>(List.of(String.valueOf(row.get("object"))));
    for (String key : List.of("source", "field", "reason", "fix")) {
      lines.addAll(field(key, String.valueOf(row.get(key))));
    }
    return lines;
  }

  private static String transition(String before, String after) {
    return before.equals(after) ? before : before + " -> " + after;
  }

  private static String addresses(List<IpAddress> all) {
    return all.isEmpty() ? "none" : String.join(", ", Records.texts(all));
  }

  private static String node(String name) {
    return switch (name) {
      case ServiceChange.NO_NODE -> "none";
      case ServiceChange.UNKNOWN_NODE -> "unknown";
      default -> name;
    };
  }

  /**
   * Returns a label and its text, wrapped at 80 columns. Lines break only at spaces, so that names
   * and paths stay whole and can be copied.
   */
  private static List<String> field(String label, String text) {
    List<String> lines = new ArrayList<>();
    for (String word : Terminal.line(text).split(" ", -1)) {
      int last = lines.size() - 1;
      if (last >= 0 && lines.get(last).length() + word.length() < WIDTH) {
        lines.set(last, lines.get(last) + " " + word);
      } else if (!word.isEmpty()) {
        lines.add(LABEL.formatted(last < 0 ? label : "") + word);
      }
    }
    return lines;
  }
}
