package io.herald.bgp;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how to undo a line that was removed from the ConfigMap {@code bgpextras}. Putting {@code
 * no} in front of a line does not always undo it in FRR.
 */
final class ExtraRemoval {
  private ExtraRemoval() {}

  /**
   * Returns whether an obsolete {@code bgpextras} line must be undone with a {@code no} command.
   * That is not so if a new line has already overwritten it. FRR ignores the value in most
   * negations, so {@code no neighbor X weight 5} would also remove a new {@code neighbor X weight
   * 7}.
   *
   * @param wanted the lines of the desired configuration
   * @param before what FRR showed before the new lines were sent
   */
  static boolean isNeeded(Part extra, ConfigLines wanted, ConfigLines before, ConfigLines after) {
    List<String> path = extra.path();
    String line = ConfigLines.normalize(extra.firstLine());
    if (wanted.in(path).contains(line) || wanted.has(path, ConfigLines.negation(line))) {
      return false;
    }
    // The obsolete bgpextras line counts as overwritten if FRR no longer shows it, and shows only
    // earlier or desired lines for the same setting. Any other line means that FRR has merged the
    // obsolete line with a new one, so it must still be undone with "no".
    boolean overwritten =
        before.has(path, line)
            && !after.has(path, line)
            && after.in(path).stream()
                .filter(
                    other ->
                        ExtraConfiguration.subject(other).equals(ExtraConfiguration.subject(line)))
                .allMatch(other -> before.has(path, other) || wanted.has(path, other));
    return !overwritten;
  }

  /**
   * Returns the {@code no} commands that may undo a {@code bgpextras} line, to be tried in order.
   * Each has one argument fewer than the last, because FRR accepts some negations only without the
   * line's values.
   */
  static List<String> attempts(Part extra) {
    String command = ConfigLines.normalize(extra.removal().get(0));
    // FRR accepts some "no" commands only without their values, so also try the command with its
    // last words dropped one by one. Do that only for a setting inside "router bgp", because at the
    // top level a shorter command would delete a whole list or route map.
    boolean isSetting = extra.kind() == Part.Kind.EXTRA && !extra.path().isEmpty();
    int shortest = ("no " + ExtraConfiguration.subject(command)).length();
    List<String> attempts = new ArrayList<>(List.of(command));
    while (isSetting && command.lastIndexOf(' ') >= shortest) {
      command = command.substring(0, command.lastIndexOf(' '));
      attempts.add(command);
    }
    return attempts;
  }

  /**
   * Returns whether negating a {@code bgpextras} line has turned off one of FRR's defaults. FRR
   * does not display defaults, so if it displays the negation, the original line only stated the
   * default. The caller must then send the original line again.
   *
   * @param after what FRR shows after the negation
   */
  static boolean hasChangedDefault(Part extra, ConfigLines after) {
    return extra.removal().stream().anyMatch(negation -> after.has(extra.path(), negation));
  }
}
