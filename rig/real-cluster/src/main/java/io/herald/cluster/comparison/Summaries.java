package io.herald.cluster.comparison;

import io.herald.cluster.onepod.Clients.Group;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes measurements in the words of the report. */
final class Summaries {
  private Summaries() {}

  /**
   * Describes how connections ended, such as "0 of 30 broke".
   *
   * @param fault the time of the fault, as {@link System#nanoTime()}
   */
  static String connections(List<Outcome> outcomes, long fault) {
    var details = new ArrayList<String>();
    var resets =
        outcomes.stream()
            .filter(outcome -> outcome.ending() == Ending.RESET)
            .mapToDouble(outcome -> (outcome.at() - fault) / 1e9)
            .summaryStatistics();
    long hung = count(outcomes, Ending.HUNG);
    long closed = count(outcomes, Ending.CLOSED);
    long unconnected = count(outcomes, Ending.NOT_CONNECTED);
    if (resets.getCount() > 0) {
      details.add(resets.getCount() + " reset after " + range(resets, "%.1f") + " s");
    }
    if (hung > 0) {
      details.add(hung + " hung");
    }
    if (closed > 0) {
      details.add(closed + " closed by the pod");
    }
    return (resets.getCount() + hung + closed)
        + " of "
        + (outcomes.size() - unconnected)
        + " broke"
        + (details.isEmpty() ? "" : " (" + String.join(", ", details) + ")")
        + (unconnected == 0 ? "" : ", and " + unconnected + " more could not connect");
  }

  /** Describes how the connections of each kind ended, over all addresses. */
  static String byKind(Map<Group, List<Outcome>> groups, long fault) {
    var kinds = new EnumMap<Kind, List<Outcome>>(Kind.class);
    groups.forEach(
        (group, all) ->
            kinds.computeIfAbsent(group.kind(), unused -> new ArrayList<>()).addAll(all));
    return kinds.entrySet().stream()
        .map(kind -> kind.getKey() + ": " + connections(kind.getValue(), fault))
        .collect(Collectors.joining("; ", "Connections, ", ""));
  }

  /** Returns the lowest and the highest value, or one value if both look the same in the format. */
  static String range(DoubleSummaryStatistics values, String format) {
    var lowest = String.format(Locale.ROOT, format, values.getMin());
    var highest = String.format(Locale.ROOT, format, values.getMax());
    return lowest.equals(highest) ? lowest : lowest + " to " + highest;
  }

  private static long count(List<Outcome> outcomes, Ending ending) {
    return outcomes.stream().filter(outcome -> outcome.ending() == ending).count();
  }
}
