package io.herald.cluster.trouble;

import io.herald.lab.bench.Machine;
import io.herald.lab.bench.MarkdownTable;
import java.io.PrintStream;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Logs the events of a run as they happen, and writes a one-page report at the end. Not
 * thread-safe.
 */
final class Story {
  private static final int SLOWEST = 5;

  private final String command;
  private final PrintStream out;
  private final Map<String, List<Duration>> recoveries = new TreeMap<>();
  private final List<Break> breaks = new ArrayList<>();
  private final List<Told> steps = new ArrayList<>();
  private Duration played = Duration.ZERO;

  private record Told(String line, Trial.Outcome outcome) {}

  /**
   * A violated invariant.
   *
   * @param steps the steps that ran on that cluster, including the last one
   * @param timeline the descriptions of those steps
   * @param broken the violations
   * @param machine the state of the machine at that moment
   */
  record Break(List<Integer> steps, List<String> timeline, List<String> broken, Machine machine) {
    /** An overloaded machine is enough to violate the third invariant. */
    String load() {
      return String.format(
          Locale.ROOT,
          "The machine's load was %.0f, on %d cores.",
          machine.load(),
          machine.cores());
    }
  }

  /**
   * @param command the command line that reproduces the same faults
   */
  Story(String command, PrintStream out) {
    this.command = command;
    this.out = out;
  }

  void say(String line) {
    out.println("%tT  %s".formatted(LocalTime.now(), line));
    out.flush();
  }

  /** Logs a completed step, and returns the logged line. */
  String tell(Run.Played step, Duration took) {
    var outcome = step.outcome();
    played = played.plus(took);
    for (var kind : step.kinds()) {
      recoveries.computeIfAbsent(kind, key -> new ArrayList<>()).add(outcome.recovery());
    }
    var line =
        "%d: %s: %s%s"
            .formatted(
                step.number(),
                step.text(),
                outcome.broken().isEmpty() ? "all well" : "BROKEN",
                outcome.recovery().isZero() ? "" : " after " + seconds(outcome.recovery()));
    steps.add(new Told(line, outcome));
    say(line);
    outcome.last().stream().limit(1).forEach(wrong -> say("   the last thing wrong: " + wrong));
    outcome.impossible().forEach(why -> say("   not done: " + why.lines().findFirst().orElse("")));
    return line;
  }

  void broke(Break broken) {
    breaks.add(broken);
    broken.broken().forEach(wrong -> say("   " + wrong));
    say("   to play it again: " + again(broken.steps()));
  }

  private String again(List<Integer> numbers) {
    return numbers.isEmpty() ? command : command + " --steps " + ranges(numbers);
  }

  /** Formats the numbers as ranges, such as "3,5-9". */
  static String ranges(List<Integer> numbers) {
    var text = new StringBuilder();
    var sorted = new TreeSet<>(numbers);
    for (int first : sorted) {
      if (sorted.contains(first - 1)) {
        continue;
      }
      int last = first;
      while (sorted.contains(last + 1)) {
        last++;
      }
      text.append(text.isEmpty() ? "" : ",").append(first);
      text.append(last == first ? "" : "-" + last);
    }
    return text.toString();
  }

  boolean isGood() {
    return breaks.isEmpty();
  }

  /** Returns the final report. */
  String page() {
    var page = new StringBuilder();
    page.append(
        "`%s`: %d minutes of trouble, %d steps; broken truths: %d.%n%n"
            .formatted(command, played.toMinutes(), steps.size(), breaks.size()));
    for (var broken : breaks) {
      page.append("## ").append(broken.broken().get(0)).append("\n\n");
      broken.broken().stream()
          .skip(1)
          .forEach(wrong -> page.append("- ").append(wrong).append('\n'));
      page.append('\n').append(broken.load());
      page.append(" Play it again: `").append(again(broken.steps())).append("`\n\n");
      broken.timeline().forEach(line -> page.append("    ").append(line).append('\n'));
      page.append('\n');
    }
    var table = new MarkdownTable("trouble", "times", "all well after, median", "at worst");
    recoveries.forEach(
        (trouble, all) -> {
          var sorted = all.stream().sorted().toList();
          table.row(
              trouble,
              sorted.size(),
              seconds(sorted.get(sorted.size() / 2)),
              seconds(sorted.get(sorted.size() - 1)));
        });
    page.append(table).append("\nThe slowest steps, and what was wrong last:\n\n");
    steps.stream()
        .filter(step -> !step.outcome().last().isEmpty())
        .sorted(Comparator.comparing((Told step) -> step.outcome().recovery()).reversed())
        .limit(SLOWEST)
        .forEach(
            step ->
                page.append("- %s (%s)%n".formatted(step.line(), step.outcome().last().get(0))));
    return page.toString();
  }

  private static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
  }
}
