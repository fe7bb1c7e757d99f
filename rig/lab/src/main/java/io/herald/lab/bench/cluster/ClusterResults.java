package io.herald.lab.bench.cluster;

import io.herald.lab.bench.Distribution;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.cluster.ManyAddresses.Coming;
import io.herald.lab.bench.cluster.ManyAddresses.Moved;
import io.herald.lab.bench.cluster.Outages.Loss;
import io.herald.lab.probe.ProbeResult;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * All measurements. Those that were not taken are empty or null.
 *
 * @param loadBalancer the speakers' images
 * @param toAddressMillis the time from the creation of a Service to its address
 * @param toAnswerMillis the time from the creation of a Service to the first page from its address
 * @param cutOff a node disconnection, as seen by a client that has already resolved the address
 * @param users the same disconnection, as seen by users of a Service with a pod on every node
 * @param killed a killed speaker, as seen by a client that is resolving the address
 * @param restarted a restart of all speakers, as seen by a client that has already resolved the
 *     address
 * @param idle the pods' resource usage with a few addresses
 * @param coming the creation of thousands of Services at once
 * @param moved the loss of a node with its share of those Services
 * @param busy the pods' resource usage with all of those Services
 */
record ClusterResults(
    String loadBalancer,
    List<Double> toAddressMillis,
    List<Double> toAnswerMillis,
    List<ProbeResult> cutOff,
    List<Loss> users,
    List<ProbeResult> killed,
    List<ProbeResult> restarted,
    @Nullable Usage idle,
    @Nullable Coming coming,
    @Nullable Moved moved,
    @Nullable Usage busy) {

  String markdown() {
    var times = new MarkdownTable("milliseconds", "runs", "median", "worst");
    times(times, "from the creation of a Service to its address", toAddressMillis);
    times(times, "from the creation of a Service to the first page", toAnswerMillis);
    times(times, "node cut off: longest time without a page", gaps(cutOff));
    times(
        times,
        "node cut off: last failed request to a Service with pods on every node",
        users.stream().map(Loss::lastFailedMillis).toList());
    times(times, "speaker killed: longest time without an ARP answer", gaps(killed));
    times(times, "all speakers restarted: longest time without a page", gaps(restarted));
    var text = new StringBuilder("Load balancer: " + loadBalancer + ".\n\n" + times);
    if (!users.isEmpty()) {
      var failed = users.stream().map(loss -> (double) loss.failed()).toList();
      text.append(
          format(
              "%nRequests that failed in the minute after a node was cut off, of %d to a Service with"
                  + " pods on every node: %.0f in the median, %.0f at worst.%n",
              users.get(0).requests(),
              Distribution.of(failed).median(),
              Distribution.of(failed).worst()));
    }
    if (!restarted.isEmpty()) {
      text.append(
          String.format(
              "%nRequests lost in the restarts: %d of %d.%n",
              restarted.stream().mapToInt(ProbeResult::lostForNoMove).sum(),
              restarted.stream().mapToInt(ProbeResult::sent).sum()));
    }
    if (coming != null) {
      text.append(
          format(
              "%n%d Services, created within %.1f s: each had its address %.1f s and was answered for"
                  + " %.1f s after the last was created.%n",
              coming.addresses(),
              coming.createdSeconds(),
              coming.assignedSeconds(),
              coming.answeredSeconds()));
    }
    if (moved != null) {
      text.append(
          format(
              "%nA node was cut off with %d of them: others answered for each after %.1f s.%n",
              moved.addresses(), moved.answeredSeconds()));
    }
    var pods = new MarkdownTable("pods", "addresses", "MiB", "% of a core");
    usage(pods, "few", idle);
    usage(pods, coming == null ? "" : "" + coming.addresses(), busy);
    return text.append("\n").append(pods).toString();
  }

  private static void times(MarkdownTable table, String name, List<Double> millis) {
    if (!millis.isEmpty()) {
      var all = Distribution.of(millis);
      table.row(name, all.count(), format("%.0f", all.median()), format("%.0f", all.worst()));
    }
  }

  private static void usage(MarkdownTable table, String addresses, @Nullable Usage usage) {
    if (usage != null) {
      row(table, "the largest speaker", addresses, usage.speakerMib(), usage.speakerCore());
      row(table, "all other pods", addresses, usage.otherMib(), usage.otherCore());
    }
  }

  private static void row(
      MarkdownTable table, String pods, String addresses, double mib, double core) {
    table.row(pods, addresses, format("%.0f", mib), format("%.1f", 100 * core));
  }

  private static List<Double> gaps(List<ProbeResult> results) {
    return results.stream().map(ProbeResult::longestGapMillis).toList();
  }

  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
