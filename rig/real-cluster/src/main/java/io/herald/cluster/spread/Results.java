package io.herald.cluster.spread;

import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.bench.MarkdownTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The measurements of a run.
 *
 * @param errors why cases could not be measured
 */
record Results(List<Row> rows, List<String> errors) {
  static final String NO_GOAL = "–";

  /** A measurement of one target. Only spread targets must meet the goal. */
  record Value(String text, boolean meetsGoal) {
    static final Value NOT_APPLICABLE = new Value("–", true);

    static Value of(boolean meetsGoal, String format, Number... numbers) {
      return new Value(String.format(Locale.ROOT, format, (Object[]) numbers), meetsGoal);
    }

    /** A count that should be zero. */
    static Value none(long count, long total) {
      return of(count == 0, "%,d of %,d", count, total);
    }
  }

  /** One line of the table, with its cells in the order of the columns. */
  record Row(String what, Policy policy, List<String> cells, String goal, boolean missed) {}

  static Results empty() {
    return new Results(new ArrayList<>(), new ArrayList<>());
  }

  /** Adds a row for each policy. */
  void add(String what, String goal, Function<Target, Value> values) {
    for (var policy : Policy.values()) {
      add(what, policy, goal, values);
    }
  }

  void add(String what, Policy policy, String goal, Function<Target, Value> values) {
    var cells = new ArrayList<String>();
    boolean missed = false;
    for (var target : Target.ON_LAN) {
      if (target.policy() == policy) {
        var value = values.apply(target);
        cells.add(value.text());
        missed |= target.spread() && !value.meetsGoal() && !goal.equals(NO_GOAL);
      }
    }
    rows.add(new Row(what, policy, cells, goal, missed));
  }

  /** Adds a row for each policy. Only the row for Local has a goal. */
  void addWithLocalGoal(String what, String goal, Function<Target, Value> values) {
    add(what, Policy.Local, goal, values);
    add(what, Policy.Cluster, NO_GOAL, values);
  }

  boolean passed() {
    return errors.isEmpty() && rows.stream().noneMatch(Row::missed);
  }

  String page() {
    var table =
        new MarkdownTable("what", "policy", "IPv4", "IPv4, spread", "IPv6", "IPv6, spread", "goal");
    for (var row : rows) {
      var cells = new ArrayList<Object>(List.of(row.what(), row.policy()));
      cells.addAll(row.cells());
      cells.add(row.goal() + (row.missed() ? ": **missed**" : ""));
      table.row(cells.toArray());
    }
    return table
        + errors.stream()
            .map(error -> "\nNot measured: " + error + "\n")
            .collect(Collectors.joining());
  }
}
