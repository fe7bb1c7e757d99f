package io.herald.cluster.nodefailures;

import io.herald.cluster.nodefailures.PodWatch.Mark;
import io.herald.cluster.nodefailures.Traffic.Seen;
import io.herald.lab.bench.MarkdownTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All measurements, and the report that shows them. The collections grow during the run.
 *
 * @param restPercent for each node, the share of one core that its speaker uses when idle
 * @param errors the rows that could not be measured, each with the reason
 */
record Results(
    List<Failure> failures,
    List<FalseAlarm> falseAlarms,
    Map<String, Double> restPercent,
    List<String> errors) {

  /**
   * A failure of the announcing node.
   *
   * @param allocator whether the allocator ran on that node
   * @param watched seconds from the fault to the end of the measurement
   * @param eligibleAfter seconds from the end of the fault until the node could get addresses
   *     again; infinite if it could not within the limit, and null if that was not measured
   */
  record Failure(
      Row row,
      String node,
      boolean allocator,
      double watched,
      List<Seen> seen,
      List<Mark> marks,
      @Nullable Double eligibleAfter) {}

  /** An event after which nothing should have changed. */
  record FalseAlarm(
      Row row,
      String node,
      List<Seen> seen,
      List<Mark> marks,
      int held,
      long cut,
      int failedNodes,
      double probesPerSecond) {}

  /** If a request was lost this close to the end of the observation, the outage was not over. */
  private static final double STILL_FAILING_SECONDS = 2;

  static Results empty() {
    return new Results(
        new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
  }

  String page() {
    var parts = new ArrayList<String>();
    if (!failures.isEmpty()) {
      parts.add(
          "## The announcing node fails\n\nSeconds since the fault. Each address gets 10 requests a"
              + " second, with a timeout of 1 s.\n\n"
              + failureTable(failures, Results::title));
    }
    if (!falseAlarms.isEmpty()) {
      parts.add("## False alarms\n\n" + falseAlarmTable());
    }
    if (!restPercent.isEmpty()) {
      var table = new MarkdownTable("speaker", "% of a core");
      restPercent.forEach((node, used) -> table.row(node, format("%.2f", used)));
      parts.add("## CPU at rest\n\n" + table);
    }
    if (!errors.isEmpty()) {
      parts.add("## Not measured\n\n- " + String.join("\n- ", errors) + "\n");
    }
    return String.join("\n", parts);
  }

  /** A table of failures, each under the title that {@code titles} gives it. */
  static MarkdownTable failureTable(List<Failure> failures, Function<Failure, String> titles) {
    var table =
        new MarkdownTable(
            "failure",
            "policy, family",
            "last failed request",
            "requests lost",
            "another node answers",
            "pods marked not ready",
            "eligible again after");
    for (var failure : failures) {
      var title = titles.apply(failure);
      for (var seen : failure.seen()) {
        boolean first = seen.equals(failure.seen().get(0));
        table.row(
            first ? title : "",
            seen.target().title(),
            failure.row().hasRequests() ? lastLost(seen.lastLost(), failure.watched()) : "",
            failure.row().hasRequests() ? seen.lost() : "",
            seen.moved() == null
                ? format("not in %.0f", failure.watched())
                : format("%.1f", seen.moved()),
            first ? marks(failure.marks(), failure.node()) : "",
            first ? eligible(failure.eligibleAfter()) : "");
      }
    }
    return table;
  }

  private static String title(Failure failure) {
    return failure.row().description() + (failure.allocator() ? " (had the allocator)" : "");
  }

  private MarkdownTable falseAlarmTable() {
    var table =
        new MarkdownTable(
            "event",
            "addresses moved",
            "pods marked not ready",
            "connections cut",
            "requests lost",
            "nodes failed",
            "probes a second");
    for (var alarm : falseAlarms) {
      var seen = alarm.seen();
      table.row(
          alarm.row().description(),
          seen.stream().filter(each -> each.moved() != null).count() + " of " + seen.size(),
          marks(alarm.marks(), alarm.node()),
          alarm.cut() + " of " + alarm.held(),
          seen.stream().mapToInt(Seen::lost).sum()
              + " of "
              + seen.stream().mapToInt(Seen::sent).sum(),
          alarm.failedNodes(),
          format("%.0f", alarm.probesPerSecond()));
    }
    return table;
  }

  private static String lastLost(@Nullable Double seconds, double watched) {
    if (seconds == null) {
      return "none";
    }
    return watched - seconds < STILL_FAILING_SECONDS
        ? format("over %.0f", watched)
        : format("%.1f", seconds);
  }

  private static String eligible(@Nullable Double seconds) {
    if (seconds == null) {
      return "";
    }
    return seconds.isInfinite() ? "not seen" : format("%.1f", seconds);
  }

  private static String marks(List<Mark> marks, String owner) {
    if (marks.isEmpty()) {
      return "no";
    }
    return marks.stream()
        .map(
            mark ->
                format("%.1f", mark.seconds())
                    + (mark.byHerald() ? " by Herald" : " by Kubernetes")
                    + (mark.node().equals(owner) ? "" : " on " + mark.node()))
        .collect(Collectors.joining(", "));
  }

  private static String format(String pattern, double value) {
    return String.format(Locale.ROOT, pattern, value);
  }
}
