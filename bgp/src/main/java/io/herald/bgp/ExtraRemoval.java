package io.herald.bgp;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how to undo an extra line. FRR's {@code no} is not always the inverse of a line. Pure.
 */
final class ExtraRemoval {
  private ExtraRemoval() {}

  /**
   * Whether the line must be negated. FRR ignores the value in most negations, so negating a line
   * that was just overwritten would remove its successor.
   *
   * @param before what FRR showed before the new lines were sent
   */
  static boolean isNeeded(Part extra, ConfigLines wanted, ConfigLines before, ConfigLines now) {
    List<String> path = extra.path();
    String line = ConfigLines.normalize(extra.firstLine());
    if (wanted.in(path).contains(line) || wanted.has(path, ConfigLines.negation(line))) {
      return false;
    }
    // FRR merges some lines with their successors, and then shows one that nobody has sent.
    boolean overwritten =
        before.has(path, line)
            && !now.has(path, line)
            && now.in(path).stream()
                .filter(
                    other ->
                        ExtraConfiguration.subject(other).equals(ExtraConfiguration.subject(line)))
                .allMatch(other -> before.has(path, other) || wanted.has(path, other));
    return !overwritten;
  }

  /**
   * Returns the commands to try in turn, since some negations take fewer arguments than the line.
   */
  static List<String> attempts(Part extra) {
    String command = ConfigLines.normalize(extra.removal().get(0));
    // Outside an instance, a shorter command would delete a whole list or route map.
    boolean isSetting = extra.kind() == Part.Kind.EXTRA && !extra.path().isEmpty();
    int shortest = ("no " + ExtraConfiguration.subject(command)).length();
    List<String> attempts = new ArrayList<>(List.of(command));
    while (isSetting && command.lastIndexOf(' ') >= shortest) {
      command = command.substring(0, command.lastIndexOf(' '));
      attempts.add(command);
    }
    return attempts;
  }

  /** FRR shows no defaults. If it shows the negation, the line only stated the default. */
  static boolean hasChangedDefault(Part extra, ConfigLines after) {
    return extra.removal().stream().anyMatch(negation -> after.has(extra.path(), negation));
  }
}
